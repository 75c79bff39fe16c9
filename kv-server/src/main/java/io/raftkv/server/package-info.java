/**
 * The replicated key-value server: etcd's v3 API over gRPC, and a multi-version store on RocksDB. {@link
 * io.raftkv.server.KvServer} connects the parts. A write becomes an entry of the Raft log. Every server applies the
 * entries in log order, and the server that received the request responds when it has applied the entry.
 *
 * <p>Each package depends only on packages above it in this table:
 *
 * <table>
 * <caption>Where to look</caption>
 * <tr><th>package</th><th>what is there</th></tr>
 * <tr><td>{@code store}, {@code store.rocksdb}, {@code store.memory}</td><td>sorted keys and values: the interface and its
 *     two implementations</td></tr>
 * <tr><td>{@code mvcc}</td><td>revisions, ranges, transactions, compaction; the records of leases, and the deletion of
 *     their keys</td></tr>
 * <tr><td>{@code permissions}</td><td>users, roles, and who may do what</td></tr>
 * <tr><td>{@code catalog}</td><td>the list of keyspaces and their replicas</td></tr>
 * <tr><td>{@code state}</td><td>what the log entries change: the state machine, with the records of users,
 *     sessions, members and alarms</td></tr>
 * <tr><td>{@code bbolt}, {@code backup}</td><td>etcd's file format, and backups in it</td></tr>
 * <tr><td>{@code kv}</td><td>the path of a request: checks, quota, log or local read</td></tr>
 * <tr><td>{@code observe}, {@code faults}, {@code config}</td><td>pages and metrics; a clock for tests; settings, flags and
 *     the configuration file</td></tr>
 * <tr><td>{@code audit}</td><td>the audit log, and the lines about slow requests</td></tr>
 * <tr><td>{@code members}</td><td>the members, from the bootstrap of a cluster to their removal</td></tr>
 * <tr><td>{@code budget}</td><td>the limit on the memory that is held for clients, and the gauge of their other limits</td></tr>
 * <tr><td>{@code watch}, {@code lease}, {@code lock}, {@code auth}</td><td>as their names say; {@code auth} is about logins
 *     </td></tr>
 * <tr><td>{@code maintenance}</td><td>alarms, automatic compaction, comparison of the members' data, disks, certificates</td></tr>
 * <tr><td>{@code keyspace}</td><td>places and moves the replicas of keyspaces</td></tr>
 * <tr><td>{@code backup.restore}, {@code recovery}</td><td>a new cluster or keyspace from a backup, or from the disks of
 *     stopped servers</td></tr>
 * <tr><td>{@code api.flow}</td><td>charges each call to the memory limit, and applies backpressure</td></tr>
 * <tr><td>{@code api.admission}</td><td>the checks on a request: limits, leader, users</td></tr>
 * <tr><td>{@code api}</td><td>the gRPC services, which only translate</td></tr>
 * <tr><td>{@code api.route}, {@code api.json}, {@code api.port}</td><td>how a request finds its keyspace; JSON over HTTP;
 *     the ports for clients</td></tr>
 * <tr><td>{@code lifecycle}</td><td>runs and closes parts, and shares threads</td></tr>
 * <tr><td>{@code replica}</td><td>puts one replica of a keyspace together, and lists the order of the checks</td></tr>
 * <tr><td>{@code machine}</td><td>gives the replicas their disks and threads</td></tr>
 * <tr><td>{@code server} itself</td><td>starts and stops all of this</td></tr>
 * <tr><td>{@code diagnose}, {@code kubernetes}</td><td>parts of {@code kvutl}: examines directories and logs; shrinks a
 *     StatefulSet</td></tr>
 * <tr><td>{@code backup.command}, {@code training}</td><td>programs: {@code kvutl}, and the preparation of the first start</td></tr>
 * </table>
 */
package io.raftkv.server;
