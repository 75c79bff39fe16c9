package io.raftkv.server.config;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The initial cluster. It is used only if the data directory does not say which member this server is.
 *
 * @param members all members of a new cluster, or this member and some of those that are running; names and URLs
 *     are unique
 * @param token distinguishes clusters with the same members
 * @param start how this server starts
 * @param isForced whether its data becomes that of a new cluster, even though it belongs to a member
 * @param abandoned the clusters whose running members do not prevent a new cluster
 */
public record InitialCluster(
        List<InitialMember> members, String token, ClusterStart start, boolean isForced, Set<Long> abandoned) {

    /** The token of clusters that were given none. */
    public static final String DEFAULT_TOKEN = "etcd-cluster";

    /** Copies the collections. */
    public InitialCluster {
        members = List.copyOf(members);
        abandoned = Set.copyOf(abandoned);
    }

    /**
     * Parses the value of {@code --abandon-cluster}.
     *
     * @throws StartRefusedException if it is not a list of hexadecimal ids
     */
    public static Set<Long> parseAbandoned(@Nullable String text) {
        try {
            return text == null || text.isBlank()
                    ? Set.of()
                    : Stream.of(text.split(",", -1))
                            .map(id -> Long.parseUnsignedLong(id.strip(), 16))
                            .collect(Collectors.toSet());
        } catch (NumberFormatException malformed) {
            throw new StartRefusedException(
                    "--abandon-cluster '" + text + "': expected the hexadecimal cluster id from the refusal",
                    malformed);
        }
    }

    /** How the server starts unless it replaces a member. */
    public ClusterStart startUnlessLost() {
        return switch (start) {
            case ClusterStart.RebuildingIfLost rebuilding -> rebuilding.otherwise();
            case ClusterStart.Rebuilding rebuilding -> rebuilding.otherwise();
            default -> start;
        };
    }

    /** Whether the server may change the members of the cluster without an operator. */
    public boolean isAutomatic() {
        return startUnlessLost() instanceof ClusterStart.Searching || start instanceof ClusterStart.RebuildingIfLost;
    }
}
