package io.raftkv.server;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.raftkv.server.api.AuthService;
import io.raftkv.server.api.Authentication;
import io.raftkv.server.api.ClientPorts;
import io.raftkv.server.api.ClusterService;
import io.raftkv.server.api.ElectionService;
import io.raftkv.server.api.KvService;
import io.raftkv.server.api.LeaderRequired;
import io.raftkv.server.api.LeaseService;
import io.raftkv.server.api.LockService;
import io.raftkv.server.api.MaintenanceService;
import io.raftkv.server.api.ResponseHeaders;
import io.raftkv.server.api.SessionService;
import io.raftkv.server.api.WatchService;
import io.raftkv.server.auth.Accounts;
import io.raftkv.server.auth.Logins;
import io.raftkv.server.auth.PasswordWorker;
import io.raftkv.server.auth.Passwords;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.lease.Leases;
import io.raftkv.server.lease.Lessor;
import io.raftkv.server.lock.Line;
import io.raftkv.server.lock.Waiting;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.CommonLevel;
import io.raftkv.server.members.MemberChanges;
import io.raftkv.server.members.MemberDirectory;
import io.raftkv.server.observe.Meters;
import io.raftkv.server.watch.Watches;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The gRPC services of the client port: those of etcd, and sessions. Also opens what these services need in addition to
 * the {@link Replica}.
 */
final class ClientServices {

    /** Further logins are refused. Clients would give up before these are checked. */
    private static final int MAX_WAITING_PASSWORDS = 200;

    private final ServerConfig config;
    private final Replica replica;
    private final ResponseHeaders headers;
    private final CommonLevel level;
    private final OpenParts parts;
    private final Tokens tokens;

    /**
     * The services of this member. Adds everything that must be closed to {@code parts}.
     *
     * @param tokens prove the identity of clients
     */
    ClientServices(ServerConfig config, ClusterIdentity identity, Replica replica, Tokens tokens, OpenParts parts) {
        this.config = config;
        this.replica = replica;
        this.headers = new ResponseHeaders(identity.clusterId(), identity.memberId(), replica.node()::term);
        this.level = new CommonLevel(replica.node(), replica.requests());
        this.parts = parts;
        this.tokens = tokens;
    }

    /**
     * Opens all services. May be called once.
     *
     * @param isRetiring whether this member is about to be removed, and so must turn clients away from the data
     */
    List<BindableService> open(
            MemberDirectory directory, MemberChanges changes, BooleanSupplier isRetiring, Meters meters) {
        replica.store().respondWith(headers::at);
        var leaderRequired = parts.add(new LeaderRequired(
                replica.environment(),
                () -> replica.node().status().leader() != 0,
                Duration.ofMillis(3 * config.timers().electionTimeout().toMillis())));
        var aboutTheCluster = Stream.of(
                new MaintenanceService(
                        replica.node(),
                        replica.store(),
                        replica.requests(),
                        replica.alarms(),
                        changes,
                        replica.answers(),
                        meters.registry()),
                new ClusterService(directory, changes, replica.store()));
        var passwordThreads = passwordThreads();
        parts.add(passwordThreads::shutdownNow);
        var passwords = new PasswordWorker(new Passwords(config.auth().bcryptCost()), passwordThreads);
        var logins = new Logins(replica.requests(), replica.store(), passwords, tokens, new SecureRandom());
        var authentication = new Authentication(
                replica.requests(), replica.store(), logins, config.auth().commonNames());
        var aboutUsers = new AuthService(
                new Accounts(replica.requests(), replica.store(), level, passwords), logins, replica.store()::header);
        var untilRetired = Stream.concat(aboutTheData(meters), Stream.of(aboutUsers))
                .map(service -> leaderRequired.on(authentication.on(service), isRetiring));
        var always = aboutTheCluster.map(authentication::on).map(leaderRequired::on);
        return Stream.concat(untilRetired, always).toList();
    }

    /** Half of the processors stay free for other work, no matter how many clients log in. */
    private static ExecutorService passwordThreads() {
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        return new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING_PASSWORDS),
                Thread.ofPlatform().name("password-", 0).daemon().factory());
    }

    private Stream<BindableService> aboutTheData(Meters meters) {
        var sessions = new SessionService(replica.requests(), level);
        var watches = watches(meters);
        var leases = leases(meters);
        var waiting = new Waiting(new Line(replica.requests(), watches), leases);
        return Stream.of(
                sessions.recognizedBy(new KvService(replica.requests(), replica.answers())),
                sessions,
                new WatchService(watches),
                new LeaseService(leases, replica.answers(), replica.store()::header),
                new LockService(waiting, replica.requests(), headers),
                new ElectionService(waiting, headers));
    }

    private Watches watches(Meters meters) {
        var limits = config.clientConnections().limits();
        var settings = new Watches.Settings(
                config.timers().watchProgressInterval(),
                config.limits().maxRequestBytes() + ClientPorts.MESSAGE_OVERHEAD_BYTES,
                new Watches.Limits(
                        limits.maxWatches(),
                        limits.maxWatchesPerConnection(),
                        replica.answers().maxBytes() / 4));
        var watches = parts.add(
                new Watches(replica.environment(), replica.store(), replica.answers(), settings, headers::at));
        watches.register(meters.registry());
        return watches;
    }

    private Leases leases(Meters meters) {
        var electionTimeout = config.timers().electionTimeout();
        var lessor = parts.add(new Lessor(
                replica.environment(),
                replica.node()::status,
                request -> replica.requests().propose(request, Message.class),
                electionTimeout));
        lessor.register(meters.registry());
        replica.store().listenToLeases(lessor);
        return new Leases(replica.requests(), replica.store(), level, lessor, new SecureRandom(), electionTimeout);
    }
}
