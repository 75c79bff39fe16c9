package io.raftkv.jepsen.sim;

import io.grpc.BindableService;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.AuthService;
import io.raftkv.server.api.Authentication;
import io.raftkv.server.api.ClusterService;
import io.raftkv.server.api.ElectionService;
import io.raftkv.server.api.KvService;
import io.raftkv.server.api.LeaseService;
import io.raftkv.server.api.LockService;
import io.raftkv.server.api.ResponseHeaders;
import io.raftkv.server.api.SessionService;
import io.raftkv.server.api.WatchService;
import io.raftkv.server.auth.Accounts;
import io.raftkv.server.auth.AuthCopy;
import io.raftkv.server.auth.Logins;
import io.raftkv.server.auth.PasswordWorker;
import io.raftkv.server.auth.Passwords;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.config.ServerConfig.Auth.CommonNames;
import io.raftkv.server.config.TokenSettings;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.lock.Waiting;
import io.raftkv.server.members.CommonLevel;
import io.raftkv.server.members.MemberChanges;
import io.raftkv.server.members.MemberDirectory;
import io.raftkv.server.members.MemberIds;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Creates the gRPC services of a simulated server. They are those of a real one, behind the same check of tokens. */
final class GrpcServices {

    /** The lowest that bcrypt allows: about a millisecond for each password. */
    private static final int BCRYPT_COST = 4;

    /** Tokens expire by the real clock, which must have no effect on a simulation. */
    private static final TokenSettings TOKENS = new TokenSettings.Simple(Duration.ofDays(365));

    private GrpcServices() {}

    static List<BindableService> of(
            RaftNode<?> node,
            MvccStore store,
            Waiting waiting,
            RandomGenerator random,
            Function<Duration, CompletableFuture<Void>> timer) {
        ReplicatedStore replicated = waiting.line().store();
        var headers = new ResponseHeaders(0, 0, node::term);

        var level = new CommonLevel(node, replicated);
        var passwords = new PasswordWorker(new Passwords(BCRYPT_COST, random), Runnable::run);
        var logins = new Logins(replicated, store, passwords, Tokens.of(TOKENS), random);
        var authentication = new Authentication(replicated, store, logins, CommonNames.IGNORED, AuthCopy.NONE);
        var sessions = new SessionService(level, random);
        var directory = new MemberDirectory(node, replicated, Map.of(), timer);
        var changes = new MemberChanges(
                node,
                directory,
                replicated,
                level,
                new MemberIds(0, random),
                Integer.MAX_VALUE,
                MembershipChange.Safety.KEEP_LIVING_QUORUM);
        return Stream.of(
                        sessions.recognizedBy(new KvService(replicated)),
                        sessions,
                        new ClusterService(directory, changes, store),
                        new WatchService(waiting.line().watches()),
                        new LeaseService(waiting.leases(), store::header),
                        new LockService(waiting, replicated, headers),
                        new ElectionService(waiting, headers),
                        new AuthService(new Accounts(replicated, store, level, passwords), logins, store::header))
                .map(authentication::on)
                .toList();
    }
}
