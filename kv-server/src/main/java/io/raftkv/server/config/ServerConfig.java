package io.raftkv.server.config;

import io.raftkv.raft.internal.transport.PeerTlsPolicy;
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
 * @param maintenance the quota, automatic compaction and checks for corruption
 * @param auth how clients prove their identity, if the cluster requires it
 * @param traceFile receives each step of Raft; null for no trace
 * @param requestLogs which requests are logged as slow, and the audit log
 * @param keyspaces how this machine carries keyspaces besides the first
 * @param peerTls the settings beyond {@code peerSecurity}
 * @param walDir the directory of the logs; null for the data directory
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
        ServerTimers timers,
        RequestLimits limits,
        LogKeeping logKeeping,
        List<Url> metricsUrls,
        LogLevel logLevel,
        FaultInjection faultInjection,
        Maintenance maintenance,
        AuthSettings auth,
        @Nullable Path traceFile,
        RequestLogs requestLogs,
        KeyspaceSettings keyspaces,
        PeerTlsPolicy peerTls,
        @Nullable Path walDir) {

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
     * The quota, automatic compaction and checks for corruption.
     *
     * @param quotaBytes the size of the store at which the cluster refuses to store more; 0 or negative for no limit
     * @param retention how much history automatic compaction keeps
     * @param corruptCheckTime how often the leader compares the members' data; 0 for never
     * @param initialCorruptCheck whether this server compares its data with that of the others before it takes part
     */
    public record Maintenance(
            long quotaBytes, Retention retention, Duration corruptCheckTime, boolean initialCorruptCheck) {

        /** No quota, no compaction and no checks. */
        public static final Maintenance DEFAULTS = new Maintenance(0, Retention.EVERYTHING, Duration.ZERO, false);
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
        UrlRules.requirePeerSchemes(peer, cluster, peerSecurity);
        UrlRules.requireDifferentPorts(client, peer, metricsUrls, keyspaces.urls());
    }

    /**
     * This server's entry in {@code --initial-cluster}. A server that has data does not need one.
     *
     * @throws StartRefusedException if the entry is missing, or its peer URL leads elsewhere than the advertised one
     */
    public InitialMember ownEntry() {
        var own = cluster.members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new StartRefusedException(
                        "--name " + name + " is not in --initial-cluster " + printed(cluster.members())));
        if (!isOwn(own)) {
            throw new StartRefusedException("--initial-cluster has " + own + ", but --initial-advertise-peer-urls is "
                    + printed(peer.advertise())
                    + ": they must be the same, or their hosts must resolve to the same address");
        }
        return own;
    }

    /** The peer URLs in {@code --initial-cluster}, except for those of this server. */
    public List<Url> otherPeerUrls() {
        return cluster.members().stream()
                .filter(member -> !isOwn(member))
                .map(InitialMember::peerUrl)
                .toList();
    }

    /** This server's peer URL: as in {@code --initial-cluster} if that leads to the advertised one, which is used otherwise. */
    public Url ownPeerUrl() {
        return cluster.members().stream()
                .filter(this::isOwn)
                .map(InitialMember::peerUrl)
                .findFirst()
                .orElse(peer.advertise().getFirst());
    }

    private boolean isOwn(InitialMember member) {
        return peer.advertise().contains(member.peerUrl())
                || (member.name().equals(name) && peer.advertise().stream().anyMatch(member.peerUrl()::isAliasOf));
    }

    private static String printed(List<?> values) {
        return String.join(",", values.stream().map(Object::toString).toList());
    }
}
