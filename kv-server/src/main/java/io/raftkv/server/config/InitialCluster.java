package io.raftkv.server.config;

import java.util.List;

/**
 * The initial cluster. It is used only if the data directory does not say which member this server is.
 *
 * @param members all members of a new cluster, or this member and some of those that are running; names and URLs
 *     are unique
 * @param token distinguishes clusters with the same members
 * @param start how this server starts
 * @param isForced whether its data becomes that of a new cluster, even though it belongs to a member
 */
public record InitialCluster(List<InitialMember> members, String token, ClusterStart start, boolean isForced) {

    /** The token of clusters that were given none. */
    public static final String DEFAULT_TOKEN = "etcd-cluster";

    /** Copies the list. */
    public InitialCluster {
        members = List.copyOf(members);
    }

    /** How the server starts unless it replaces a member automatically. */
    public ClusterStart startUnlessLost() {
        return start instanceof ClusterStart.RebuildingIfLost rebuilding ? rebuilding.otherwise() : start;
    }

    /** Whether the server may change the members of the cluster without an operator. */
    public boolean isAutomatic() {
        return start instanceof ClusterStart.Searching || start instanceof ClusterStart.RebuildingIfLost;
    }
}
