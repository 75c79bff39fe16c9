/**
 * The members of the cluster, from their first start to their removal.
 *
 * <ul>
 *   <li>{@link io.raftkv.server.members.Bootstrap} finds out which member a server is before it takes part: it reads the
 *       identity from the data directory, computes it for a new cluster, or asks the members of an existing one.
 *       With the flags that are set to {@code auto}, {@code ClusterDiscovery} decides between these, and the members check its
 *       requests in {@link io.raftkv.server.members.Admission}.
 *   <li>{@link io.raftkv.server.members.MemberDirectory} combines the Raft configuration (ids, peer URLs, votes) with the
 *       attributes that members have announced (names, client URLs), and {@link io.raftkv.server.members.MemberChanges}
 *       changes the configuration.
 *   <li>{@link io.raftkv.server.members.RemovalWatch} tells a member that it was removed.
 * </ul>
 *
 * <p>An id never belongs to more than one member. A new member gets a new random id. The id of a member is marked as
 * retired before the member is removed. If several servers start for the first time as the same added member, only one
 * of them can {@linkplain io.raftkv.server.members.MemberIdAllocator claim} its id. So no server ever votes with the id of
 * another.
 */
package io.raftkv.server.members;
