/**
 * Backups in etcd's format: a database of {@link io.raftkv.server.bbolt} with etcd's buckets, followed by its SHA-256 digest. So etcd's tools accept the backups of this server, and this server those of an etcd.
 *
 * <table>
 * <caption>The buckets</caption>
 * <tr><th>bucket</th><th>entries</th></tr>
 * <tr><td>{@code key}</td><td>the events by their revisions</td></tr>
 * <tr><td>{@code lease}</td><td>the leases by their ids</td></tr>
 * <tr><td>{@code meta}</td><td>the applied index, its term, the compacted revision, the voters</td></tr>
 * <tr><td>{@code auth}, {@code authUsers}, {@code authRoles}</td><td>users and roles, and whether logins
 *     are required</td></tr>
 * <tr><td>{@code alarm}, {@code cluster}, {@code members}, {@code members_removed}</td><td>not restored, because they
 *     describe the old cluster; empty in a backup of this server</td></tr>
 * </table>
 */
package io.raftkv.server.backup;
