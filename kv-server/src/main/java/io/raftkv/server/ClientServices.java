package io.raftkv.server;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.raftkv.server.api.AuthService;
import io.raftkv.server.api.Authentication;
import io.raftkv.server.api.BackupService;
import io.raftkv.server.api.ClientPorts;
import io.raftkv.server.api.ElectionService;
import io.raftkv.server.api.KvService;
import io.raftkv.server.api.LeaderRequired;
import io.raftkv.server.api.LeaseService;
import io.raftkv.server.api.LockService;
import io.raftkv.server.api.MaintenanceService;
import io.raftkv.server.api.SessionService;
import io.raftkv.server.api.WatchService;
import io.raftkv.server.auth.Accounts;
import io.raftkv.server.auth.AuthCopy;
import io.raftkv.server.auth.Logins;
import io.raftkv.server.auth.PasswordWorker;
import io.raftkv.server.auth.Passwords;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.lease.Leases;
import io.raftkv.server.lease.Lessor;
import io.raftkv.server.lock.Line;
import io.raftkv.server.lock.Waiting;
import io.raftkv.server.members.CommonLevel;
import io.raftkv.server.watch.Watches;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The gRPC services of one keyspace: those of etcd, and sessions. Also opens what these services need in addition to
 * the {@link KeyspaceReplica}.
 */
final class ClientServices {

    private final ServerConfig config;
    private final KeyspaceReplica replica;
    private final Allowance allowance;
    private final CommonLevel level;
    private final OpenParts parts;
    private final LeaderRequired leaderRequired;
    private final PasswordWorker passwords;
    private final Logins logins;
    private final Authentication authentication;
    private final AuthCopy firstUsers;

    /**
     * The services of a replica. Adds everything that must be closed to {@code parts}.
     *
     * @param tokens prove the identity of clients
     * @param firstUsers must be there before any client is served
     */
    ClientServices(ServerConfig config, KeyspaceReplica replica, Tokens tokens, AuthCopy firstUsers, OpenParts parts) {
        this.config = config;
        this.replica = replica;
        this.allowance = replica.allowance();
        this.level = new CommonLevel(replica.node(), replica.requests());
        this.parts = parts;
        this.firstUsers = firstUsers;
        this.leaderRequired = parts.add(new LeaderRequired(
                allowance.chores(),
                () -> replica.node().status().leader() != 0,
                Duration.ofMillis(3 * config.timers().electionTimeout().toMillis())));
        this.passwords = new PasswordWorker(new Passwords(config.auth().bcryptCost()), allowance.passwords());
        this.logins = new Logins(replica.requests(), replica.store(), passwords, tokens, new SecureRandom());
        this.authentication = new Authentication(
                replica.requests(), replica.store(), logins, config.auth().commonNames(), firstUsers);
    }

    /** Checks callers against the users of this keyspace. */
    Authentication authentication() {
        return authentication;
    }

    /**
     * Opens all services. May be called once.
     *
     * @param aboutTheCluster the services that differ between the first keyspace and the others
     * @param isRetiring whether this member is about to be removed, and so must turn clients away from the data
     * @param ofFirstKeyspace checks those who back up the whole cluster
     */
    List<BindableService> open(
            List<BindableService> aboutTheCluster, BooleanSupplier isRetiring, Authentication ofFirstKeyspace) {
        var maintenance = new MaintenanceService(
                replica.node(), replica.store(), replica.requests(), replica.alarms(), allowance.registry());
        var aboutUsers = new AuthService(
                new Accounts(replica.requests(), replica.store(), level, passwords), logins, replica.store()::header);
        var untilRetired = Stream.concat(aboutTheData(), Stream.of(aboutUsers))
                .map(service -> leaderRequired.on(authentication.on(service), isRetiring));
        var always = Stream.concat(Stream.of(maintenance), aboutTheCluster.stream())
                .map(authentication::on)
                .map(leaderRequired::on);
        var backup = ofFirstKeyspace.on(new BackupService(replica.node(), maintenance, firstUsers));
        return Stream.of(untilRetired, always, Stream.of(backup))
                .flatMap(each -> each)
                .toList();
    }

    private Stream<BindableService> aboutTheData() {
        var sessions = new SessionService(level);
        var watches = watches();
        var leases = leases();
        var waiting = new Waiting(new Line(replica.requests(), watches), leases);
        return Stream.of(
                sessions.recognizedBy(new KvService(replica.requests())),
                sessions,
                new WatchService(watches),
                new LeaseService(leases, replica.store()::header),
                new LockService(waiting, replica.requests(), replica.headers()),
                new ElectionService(waiting, replica.headers()));
    }

    private Watches watches() {
        var limits = config.clientConnections().limits();
        var settings = new Watches.Settings(
                config.timers().watchProgressInterval(),
                config.limits().maxRequestBytes() + ClientPorts.MESSAGE_OVERHEAD_BYTES,
                new Watches.Limits(
                        limits.maxWatches(),
                        limits.maxWatchesPerConnection(),
                        allowance.resultBytes() / 2,
                        allowance.watches()));
        var watches = parts.add(new Watches(
                allowance.environment(), replica.store(), allowance.resultBytes(), settings, replica.headers()::at));
        watches.register(allowance.registry());
        return watches;
    }

    private Leases leases() {
        var electionTimeout = config.timers().electionTimeout();
        var lessor = parts.add(new Lessor(
                allowance.chores(),
                replica.node()::status,
                request -> replica.requests().propose(request, Message.class),
                electionTimeout));
        lessor.register(allowance.registry());
        replica.store().listenToLeases(lessor);
        return new Leases(replica.requests(), replica.store(), level, lessor, new SecureRandom(), electionTimeout);
    }
}
