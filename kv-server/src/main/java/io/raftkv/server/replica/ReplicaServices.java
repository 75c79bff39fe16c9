package io.raftkv.server.replica;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.raftkv.server.api.AuthService;
import io.raftkv.server.api.BackupService;
import io.raftkv.server.api.ElectionService;
import io.raftkv.server.api.KeyspacesService;
import io.raftkv.server.api.KvService;
import io.raftkv.server.api.LeaseService;
import io.raftkv.server.api.LockService;
import io.raftkv.server.api.MaintenanceService;
import io.raftkv.server.api.ResponseHeaders;
import io.raftkv.server.api.SessionService;
import io.raftkv.server.api.WatchService;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.FirstEntry;
import io.raftkv.server.api.admission.LeaderRequired;
import io.raftkv.server.api.admission.OpenCalls;
import io.raftkv.server.api.admission.RateLimit;
import io.raftkv.server.api.route.ReadDelay;
import io.raftkv.server.api.route.ServedKeyspace;
import io.raftkv.server.auth.AuthRequests;
import io.raftkv.server.auth.Logins;
import io.raftkv.server.auth.PasswordWorker;
import io.raftkv.server.auth.Passwords;
import io.raftkv.server.lease.EarlyRenewals;
import io.raftkv.server.lease.LeaseRequests;
import io.raftkv.server.lease.Lessor;
import io.raftkv.server.lock.WaitQueue;
import io.raftkv.server.lock.Waiters;
import io.raftkv.server.maintenance.KeyspaceMeters;
import io.raftkv.server.observe.HttpEndpoints;
import io.raftkv.server.watch.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The gRPC services of one {@link Replica}, and the {@linkplain #interceptors order of the checks on a request}. */
public final class ReplicaServices {
    private final Replica replica;
    private final ReplicaSettings settings;
    private final ReplicaResources resources;
    private final Hosting hosting;
    private final ResponseHeaders headers;
    private final OpenCalls calls;
    private final @Nullable RateLimit rateLimit;
    private final LeaderRequired leaderRequired;
    private final PasswordWorker passwords;
    private final Logins logins;
    private final Authentication authentication;
    private final SessionService sessions;
    private final MaintenanceService maintenance;

    /** Null until the services are open. */
    private volatile @Nullable LeaseRequests leases;

    /** Prepares the checks. No client is served before {@code firstEntry} is applied. */
    ReplicaServices(Replica replica, ReplicaSettings settings, ReplicaResources resources, FirstEntry firstEntry) {
        this.replica = replica;
        this.settings = settings;
        this.resources = resources;
        this.hosting = resources.hosting();
        var node = replica.node();
        this.headers =
                new ResponseHeaders(settings.clusterId(), settings.node().raft().self(), node::term);
        replica.store().respondWith(headers::at);
        this.calls = new OpenCalls(settings.clients(), hosting.callers(settings.keyspace()));
        calls.register(resources.registry());
        this.rateLimit = hosting.newRateLimit(settings.keyspace(), resources);
        this.leaderRequired = resources
                .lifecycle()
                .add(new LeaderRequired(
                        resources.checks(),
                        () -> node.status().leader() != 0,
                        Duration.ofNanos(3 * settings.electionTimeout().toNanos())));
        this.passwords = new PasswordWorker(
                new Passwords(settings.auth().bcryptCost(), resources.random()), resources.passwords());
        this.logins =
                new Logins(replica.requests(), replica.store(), passwords, resources.tokens(), resources.random());
        this.authentication = new Authentication(
                replica.requests(), replica.store(), logins, settings.auth().commonNames(), firstEntry);
        this.sessions = new SessionService(replica.requests(), resources.random());
        this.maintenance = new MaintenanceService(
                node,
                replica.store(),
                replica.requests(),
                replica.hashes(),
                replica.alarms(),
                resources.nonces(),
                resources.registry());
    }

    /**
     * The checks on a request, in the order in which it passes them. Before these, its port has charged it to the memory
     * budget ({@code RequestFrames}), and {@code Routes} has found its keyspace. After them, {@code ReplicatedStore}
     * checks its content and the quota.
     *
     * @param isRetiring null for backups, which must work without a leader
     */
    private List<ServerInterceptor> interceptors(@Nullable BooleanSupplier isRetiring, Authentication users) {
        return Stream.of(
                        resources.observer(), // first, so that it also sees what the others refuse
                        hosting.calls(), // like the next, for all hosted keyspaces together
                        calls, // are too many calls open, is the request malformed, or the server stopping?
                        rateLimit, // only hosted keyspaces have a rate
                        isRetiring == null ? null : leaderRequired.unless(isRetiring), // no leader, or leaving?
                        users, // who is calling, and has that user the permission?
                        sessions.tickets()) // is it a write of a session?
                .filter(Objects::nonNull)
                .toList();
    }

    /** See {@link Replica#serve(KeyspacesService, BooleanSupplier, HttpEndpoints)}. */
    ServedKeyspace open(KeyspacesService keyspaces, BooleanSupplier isRetiring, HttpEndpoints pages) {
        var cluster = hosting.newClusterService(settings.keyspace(), replica);
        var first = hosting.firstReplica(replica).services();
        var services = new ArrayList<ServerServiceDefinition>();
        add(services, interceptors(isRetiring, authentication), aboutTheData(keyspaces));
        add(services, interceptors(() -> false, authentication), List.of(maintenance, cluster, keyspaces));
        add(
                services,
                interceptors(null, first.authentication),
                List.of(new BackupService(
                        replica.node(), maintenance, first.maintenance, settings.copiesAuth(), resources.nonces())));
        var served = new ServedKeyspace(
                settings.clusterId(),
                replica.node()::status,
                () -> replica.store().state().revision(),
                replica.node()::read,
                new ReadDelay(
                        replica.node(),
                        resources.scheduler()::nanoTime,
                        settings.electionTimeout().toNanos())::nanos,
                services,
                pages,
                calls);
        hosting.addMeters(registry -> resources
                .lifecycle()
                .add(new KeyspaceMeters(
                        registry,
                        settings.keyspace(),
                        replica.node(),
                        replica.store(),
                        replica.quota(),
                        new KeyspaceMeters.Counts(
                                served.requests(), maintenance.backupsSent(), maintenance.backupsFailed()))));
        return served;
    }

    private static void add(
            List<ServerServiceDefinition> all, List<ServerInterceptor> interceptors, List<BindableService> services) {
        services.forEach(service -> all.add(ServerInterceptors.interceptForward(service, interceptors)));
    }

    private List<BindableService> aboutTheData(KeyspacesService keyspaces) {
        var requests = replica.requests();
        var watches = watches();
        leases = openLeases();
        var waiters = new Waiters(new WaitQueue(requests, watches), leases());
        return List.of(
                new KvService(requests, settings.streams().rangePartBytes()),
                sessions,
                new WatchService(watches),
                new LeaseService(leases(), replica.store()::header),
                new LockService(waiters, requests, headers),
                new ElectionService(waiters, headers),
                new AuthService(
                        new AuthRequests(requests, replica.store(), passwords),
                        logins,
                        keyspaces,
                        replica.store()::header));
    }

    private Watches watches() {
        var limits = new Watches.Limits(
                settings.clients().maxWatches(),
                settings.clients().maxWatchesPerConnection(),
                resources.resultBytes() / 2,
                hosting.watches());
        var streams = settings.streams();
        var watches = resources
                .lifecycle()
                .add(new Watches(
                        resources.scheduler(),
                        replica.store(),
                        resources.resultBytes(),
                        new Watches.Settings(streams.progressInterval(), streams.fragmentBytes(), limits),
                        headers::at,
                        replica.node()::read));
        watches.register(resources.registry());
        return watches;
    }

    Authentication authentication() {
        return authentication;
    }

    LeaseRequests leases() {
        return Objects.requireNonNull(leases, "the services are not open");
    }

    private LeaseRequests openLeases() {
        var lessor = resources
                .lifecycle()
                .add(new Lessor(
                        resources.checks(),
                        replica.node()::status,
                        request -> replica.requests().propose(request, Message.class),
                        replica.store().leases()::weightOfKeys,
                        settings.electionTimeout()));
        lessor.register(resources.registry());
        replica.store().leases().listen(lessor);
        return new LeaseRequests(
                replica.requests(),
                replica.store(),
                lessor,
                new EarlyRenewals(replica.node(), replica.requests(), replica.store(), resources.timer()),
                resources.random(),
                settings.electionTimeout());
    }

    void setRate(int requestsPerSecond) {
        Objects.requireNonNull(rateLimit, "the first keyspace has no rate").setRate(requestsPerSecond);
    }
}
