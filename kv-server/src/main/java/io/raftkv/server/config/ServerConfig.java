package io.raftkv.server.config;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.transport.PeerSecurity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a server. Immutable.
 *
 * @param name this member's name, one of those in {@code cluster}
 * @param dataDir the directory that belongs to this member alone
 * @param client the URLs for clients
 * @param peer the URLs for the other members
 * @param peerSecurity how connections between members are secured
 * @param clientSecurity how connections to {@code https://} client and metrics URLs are secured
 * @param clientConnections what clients may do with their connections
 * @param cluster the initial members and how this server joins them
 * @param timers heartbeat interval and election timeout
 * @param limits limits for requests and learners
 * @param logKeeping when the log is shortened
 * @param metricsUrls additional URLs that serve {@code /metrics} and {@code /health}; may be empty
 * @param logLevel the lowest level of logged messages
 * @param faultInjection whether a test can set the server's clock
 * @param upkeep the quota, automatic compaction and checks for corruption
 * @param auth how clients prove their identity, if the cluster requires it
 * @param traceFile receives each step of Raft; null for no trace
 * @param requestLogs which requests are logged as slow, and the audit log
 * @param keyspaces how this machine carries keyspaces besides the first
 */
public record ServerConfig(
        String name,
        Path dataDir,
        Urls client,
        Urls peer,
        PeerSecurity peerSecurity,
        ClientSecurity clientSecurity,
        ClientConnections clientConnections,
        InitialCluster cluster,
        Timers timers,
        Limits limits,
        LogKeeping logKeeping,
        List<Url> metricsUrls,
        LogLevel logLevel,
        FaultInjection faultInjection,
        Upkeep upkeep,
        Auth auth,
        @Nullable Path traceFile,
        RequestLogs requestLogs,
        KeyspaceSettings keyspaces) {

    /**
     * How clients prove their identity. Whether they must do so is stored in the cluster, and not set by a flag.
     *
     * @param tokens what clients receive for their password; the same on all members
     * @param bcryptCost the cost of hashing a new password; each increment doubles the time
     * @param commonNames what the common name of a client's certificate means
     */
    public record Auth(TokenSettings tokens, int bcryptCost, CommonNames commonNames) {

        /** What the common name of a client's certificate means. */
        public enum CommonNames {
            /** A client without a token is the user of that name. */
            IDENTIFY_USERS,
            IGNORED
        }

        /** etcd's defaults: simple tokens, a cost of 10, and users only by tokens. */
        public static final Auth DEFAULTS = new Auth(TokenSettings.Simple.DEFAULT, 10, CommonNames.IGNORED);

        /**
         * Checks the values.
         *
         * @throws StartRefusedException if a value is out of bounds
         */
        public Auth {
            if (bcryptCost < BCrypt.MIN_COST || bcryptCost > BCrypt.MAX_COST) {
                throw new StartRefusedException("--bcrypt-cost " + bcryptCost + ": must be between " + BCrypt.MIN_COST
                        + " and " + BCrypt.MAX_COST);
            }
            if (tokens.ttl().toMillis() < 1_000) {
                throw new StartRefusedException("--auth-token-ttl, or the ttl in --auth-token: must be at least 1 s");
            }
        }
    }

    /** Whether a test can set the server's clock. */
    public enum FaultInjection {
        /** The clock cannot be set. */
        DISABLED,
        /** Anyone who can reach a client URL can set the clock. For tests only. */
        ENABLED
    }

    /**
     * The URLs on which the server listens, and those that it gives to others.
     *
     * @param listen at least one URL
     * @param advertise at least one URL; none may have a wildcard address
     */
    public record Urls(List<Url> listen, List<Url> advertise) {
        /** Copies the lists. */
        public Urls {
            listen = List.copyOf(listen);
            advertise = List.copyOf(advertise);
        }
    }

    /** How a server without data starts. */
    public sealed interface Start {
        /** The only instance of {@link Founding}. */
        Start NEW = new Founding();

        /** The only instance of {@link Joining}. */
        Start EXISTING = new Joining();

        /** The only instance of {@link Searching}. */
        Start AUTO = new Searching();

        /** The server forms a new cluster together with others. */
        record Founding() implements Start {}

        /** The server becomes a member that was added to an existing cluster. */
        record Joining() implements Start {}

        /**
         * The server becomes a new member that replaces a damaged one, if its data directory is empty or belongs to the
         * damaged member.
         *
         * @param damaged id of the damaged member
         */
        record Rebuilding(long damaged) implements Start {}

        /** The server joins the cluster if there is one. It forms a new one if no initial member has data. */
        record Searching() implements Start {}

        /**
         * If the cluster has a member with this server's name and peer URL whose data this server lacks, the server
         * replaces that member.
         *
         * @param otherwise how the server starts if there is no such member
         * @param delay how long the server waits for the data to appear
         */
        record RebuildingIfLost(Start otherwise, Duration delay) implements Start {}
    }

    /**
     * The initial cluster. It is used only if the data directory does not say which member this server is.
     *
     * @param members all members of a new cluster, or this member and some of those that are running; names and URLs
     *     are unique
     * @param token distinguishes clusters with the same members
     * @param start how this server starts
     * @param isForced whether its data becomes that of a new cluster, even though it belongs to a member
     */
    public record InitialCluster(List<InitialMember> members, String token, Start start, boolean isForced) {

        /** The token of clusters that were given none. */
        public static final String DEFAULT_TOKEN = "etcd-cluster";

        /** Copies the list. */
        public InitialCluster {
            members = List.copyOf(members);
        }

        /** The same without {@code --force-new-cluster}. */
        public InitialCluster(List<InitialMember> members, String token, Start start) {
            this(members, token, start, false);
        }

        /** How the server starts unless it replaces a member automatically. */
        public Start startUnlessLost() {
            return start instanceof Start.RebuildingIfLost rebuilding ? rebuilding.otherwise() : start;
        }

        /** Whether the server may change the members of the cluster without an operator. */
        public boolean isAutomatic() {
            return start instanceof Start.Searching || start instanceof Start.RebuildingIfLost;
        }
    }

    /**
     * How quickly the loss of a leader is detected, and how often quiet watches hear from their member.
     *
     * @param heartbeatInterval the maximum time between two messages of a leader
     * @param electionTimeout how long a follower waits for its leader at least; from 5 heartbeats to 50 s
     * @param watchProgressInterval how often a watch without events reports its revision, if the client asked for it
     */
    public record Timers(Duration heartbeatInterval, Duration electionTimeout, Duration watchProgressInterval) {
        private static final Duration MAX_ELECTION_TIMEOUT = Duration.ofSeconds(50);

        /** etcd's default, 10 minutes. */
        static final Duration DEFAULT_PROGRESS_INTERVAL = Duration.ofMinutes(10);

        /** With the default interval for watches. */
        public Timers(Duration heartbeatInterval, Duration electionTimeout) {
            this(heartbeatInterval, electionTimeout, DEFAULT_PROGRESS_INTERVAL);
        }

        /**
         * Checks both values.
         *
         * @throws StartRefusedException if a value is out of bounds, or the two do not fit together
         */
        public Timers {
            if (heartbeatInterval.toMillis() < 1) {
                throw new StartRefusedException(
                        "--heartbeat-interval " + heartbeatInterval.toMillis() + ": must be at least 1 (milliseconds)");
            }
            if (electionTimeout.toMillis() < 5 * heartbeatInterval.toMillis()) {
                throw new StartRefusedException("--election-timeout " + electionTimeout.toMillis()
                        + ": must be at least 5 times --heartbeat-interval, which is " + heartbeatInterval.toMillis());
            }
            if (electionTimeout.compareTo(MAX_ELECTION_TIMEOUT) > 0) {
                throw new StartRefusedException("--election-timeout " + electionTimeout.toMillis()
                        + ": must be at most " + MAX_ELECTION_TIMEOUT.toMillis() + " (milliseconds)");
            }
            if (watchProgressInterval.toMillis() < 1) {
                throw new StartRefusedException("--watch-progress-notify-interval: must be at least 1ms");
            }
        }

        /**
         * How much sooner the first election after a start may begin. What remains of the election timeout is enough to
         * hear from a leader if there is one.
         */
        public Duration headStart() {
            return electionTimeout
                    .minus(heartbeatInterval)
                    .minus(heartbeatInterval)
                    .minus(heartbeatInterval);
        }
    }

    /**
     * When the log is shortened.
     *
     * @param persistEntries the number of log entries after which the state is made durable and
     *     the log can be shortened
     * @param retainedEntries the number of older entries kept for members that lag slightly
     */
    public record LogKeeping(long persistEntries, long retainedEntries) {

        /** After 100 000 entries, keeping 5 000. */
        public static final LogKeeping DEFAULTS = new LogKeeping(100_000, 5_000);

        /**
         * Checks both values.
         *
         * @throws StartRefusedException if a value is out of bounds
         */
        public LogKeeping {
            Flag.requireAtLeastOne("--snapshot-count", persistEntries);
            if (retainedEntries < 0) {
                throw new StartRefusedException(
                        "--snapshot-catchup-entries " + retainedEntries + ": must not be negative");
            }
        }
    }

    /**
     * Limits for requests, and for membership changes.
     *
     * @param maxTxnOps the maximum number of compares, and of operations in one branch, of a transaction
     * @param maxRequestBytes the maximum size of a request
     * @param maxLearners the maximum number of learners at the same time
     * @param memberSafety whether a change is refused that would leave too few running voters
     */
    public record Limits(int maxTxnOps, int maxRequestBytes, int maxLearners, MembershipChange.Safety memberSafety) {

        /** etcd's defaults: 128 operations, 1.5 MiB, 1 learner. */
        public static final Limits DEFAULTS = new Limits(128, 1_572_864, 1);

        /** With the check of membership changes. */
        public Limits(int maxTxnOps, int maxRequestBytes, int maxLearners) {
            this(maxTxnOps, maxRequestBytes, maxLearners, MembershipChange.Safety.KEEP_LIVING_QUORUM);
        }

        /** The upper bound of {@code maxRequestBytes} in every version of the server. */
        public static final int LARGEST_REQUEST_BYTES = 64 << 20;

        /**
         * Checks all values.
         *
         * @throws StartRefusedException if a value is out of bounds
         */
        public Limits {
            Flag.requireAtLeastOne("--max-txn-ops", maxTxnOps);
            if (maxRequestBytes < 1 || maxRequestBytes > LARGEST_REQUEST_BYTES) {
                throw new StartRefusedException("--max-request-bytes " + maxRequestBytes + ": must be between 1 and "
                        + LARGEST_REQUEST_BYTES + " (64 MiB)");
            }
            Flag.requireAtLeastOne("--max-learners", maxLearners);
        }
    }

    /**
     * The quota, automatic compaction and checks for corruption.
     *
     * @param quotaBytes the size of the store at which the cluster refuses to store more; 0 or negative for no limit
     * @param retention how much history automatic compaction keeps
     * @param corruptCheckTime how often the leader compares the members' data; 0 for never
     * @param initialCorruptCheck whether this server compares its data with that of the others before it takes part
     */
    public record Upkeep(long quotaBytes, Retention retention, Duration corruptCheckTime, boolean initialCorruptCheck) {

        /** No quota, no compaction and no checks. */
        public static final Upkeep DEFAULTS = new Upkeep(0, Retention.EVERYTHING, Duration.ZERO, false);
    }

    /** Settings with the defaults for keyspaces. */
    public ServerConfig(
            String name,
            Path dataDir,
            Urls client,
            Urls peer,
            PeerSecurity peerSecurity,
            ClientSecurity clientSecurity,
            ClientConnections clientConnections,
            InitialCluster cluster,
            Timers timers,
            Limits limits,
            LogKeeping logKeeping,
            List<Url> metricsUrls,
            LogLevel logLevel,
            FaultInjection faultInjection,
            Upkeep upkeep,
            Auth auth,
            @Nullable Path traceFile,
            RequestLogs requestLogs) {
        this(
                name,
                dataDir,
                client,
                peer,
                peerSecurity,
                clientSecurity,
                clientConnections,
                cluster,
                timers,
                limits,
                logKeeping,
                metricsUrls,
                logLevel,
                faultInjection,
                upkeep,
                auth,
                traceFile,
                requestLogs,
                KeyspaceSettings.DEFAULTS);
    }

    /** Settings with the default limits for slow requests, and without an audit log. */
    public ServerConfig(
            String name,
            Path dataDir,
            Urls client,
            Urls peer,
            PeerSecurity peerSecurity,
            ClientSecurity clientSecurity,
            ClientConnections clientConnections,
            InitialCluster cluster,
            Timers timers,
            Limits limits,
            LogKeeping logKeeping,
            List<Url> metricsUrls,
            LogLevel logLevel,
            FaultInjection faultInjection,
            Upkeep upkeep,
            Auth auth,
            @Nullable Path traceFile) {
        this(
                name,
                dataDir,
                client,
                peer,
                peerSecurity,
                clientSecurity,
                clientConnections,
                cluster,
                timers,
                limits,
                logKeeping,
                metricsUrls,
                logLevel,
                faultInjection,
                upkeep,
                auth,
                traceFile,
                RequestLogs.DEFAULTS);
    }

    /** Settings with the defaults for upkeep. */
    public ServerConfig(
            String name,
            Path dataDir,
            Urls client,
            Urls peer,
            PeerSecurity peerSecurity,
            InitialCluster cluster,
            Timers timers,
            Limits limits,
            LogKeeping logKeeping,
            List<Url> metricsUrls,
            LogLevel logLevel,
            FaultInjection faultInjection) {
        this(
                name,
                dataDir,
                client,
                peer,
                peerSecurity,
                new ClientSecurity.Plaintext(),
                ClientConnections.DEFAULTS,
                cluster,
                timers,
                limits,
                logKeeping,
                metricsUrls,
                logLevel,
                faultInjection,
                Upkeep.DEFAULTS,
                Auth.DEFAULTS,
                null);
    }

    /**
     * Checks that the settings fit together, and copies the list.
     *
     * @throws StartRefusedException if they do not
     */
    public ServerConfig {
        metricsUrls = List.copyOf(metricsUrls);
        if (name.isBlank() || name.contains("=") || name.contains(",")) {
            throw new StartRefusedException("--name '" + name + "': must not be empty or contain '=' or ','");
        }
        UrlRules.requireReachable("--advertise-client-urls", client);
        UrlRules.requireReachable("--initial-advertise-peer-urls", peer);
        UrlRules.requireClientScheme(
                client.listen(),
                Stream.concat(metricsUrls.stream(), keyspaces.urls().stream()).toList(),
                clientSecurity);
        UrlRules.requirePeerScheme("--listen-peer-urls", peer.listen(), peerSecurity);
        UrlRules.requirePeerScheme("--initial-advertise-peer-urls", peer.advertise(), peerSecurity);
        UrlRules.requirePeerScheme(
                "--initial-cluster",
                cluster.members().stream().map(InitialMember::peerUrl).toList(),
                peerSecurity);
        UrlRules.requireDifferentPorts(client, peer, metricsUrls, keyspaces.urls());
    }

    /**
     * This server's entry in {@code --initial-cluster}. A server that has data does not need one.
     *
     * @throws StartRefusedException if the entry is missing or has another peer URL
     */
    public InitialMember ownEntry() {
        var own = cluster.members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new StartRefusedException(
                        "--name " + name + " is not in --initial-cluster " + printed(cluster.members())));
        if (!peer.advertise().equals(List.of(own.peerUrl()))) {
            throw new StartRefusedException("--initial-cluster has " + own + ", but --initial-advertise-peer-urls is "
                    + printed(peer.advertise()) + ": they must be the same");
        }
        return own;
    }

    private static String printed(List<?> values) {
        return String.join(",", values.stream().map(Object::toString).toList());
    }
}
