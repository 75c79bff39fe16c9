/**
 * Sends messages between servers. {@link io.raftkv.raft.transport.Transport} is the interface that a node uses, and
 * {@link io.raftkv.raft.transport.GrpcTransport} its implementation for real networks.
 *
 * <p>Each server opens two long-lived gRPC streams to each of its peers and sends on them: one for the algorithm's
 * messages, and one for snapshots. The peer's messages arrive on the streams that the peer opened. {@code raft.proto}
 * defines the protocol. Reading order: {@code PeerLanes}; {@code PeerLink} and {@code OutgoingStream} for sending
 * (queue, connection, reconnection); {@code IncomingStreams} for receiving (handshake, refusal); {@code MessageEncoder}
 * and {@code MessageDecoder}; {@code SnapshotPartEncoder} and {@code SnapshotPartDecoder}; {@code RoutedMessageCodec} for the messages of
 * other groups, which a {@link io.raftkv.raft.transport.SharedTransport} carries;
 * {@code TlsContexts} for
 * {@link io.raftkv.raft.transport.PeerSecurity}.
 *
 * <p>The meters are listed below. {@code peer} is the peer's id in hexadecimal, and {@code lane} is {@code consensus}
 * or {@code snapshot}. Prometheus writes {@code _} for {@code .}, and {@code _total} after a counter.
 *
 * <table>
 * <caption>Metrics</caption>
 * <tr><th>name</th><th>tags</th><th>what</th></tr>
 * <tr><td>{@code raft.transport.sent.messages}, {@code .sent.bytes}</td><td>peer, lane</td> <td>messages passed to the
 *     connection, and their bytes</td></tr>
 * <tr><td>{@code raft.transport.received.messages}, {@code .received.bytes}</td><td>peer, lane</td> <td>messages
 *     received, including invalid ones, and their bytes</td></tr>
 * <tr><td>{@code raft.transport.dropped.messages}</td> <td>peer, lane, reason: unconnected, queue_full,
 *     connection_lost, too_large</td><td>messages not sent</td></tr>
 * <tr><td>{@code raft.transport.malformed.messages}</td> <td>peer, lane, reason: unreadable, misaddressed, impossible,
 *     damaged, oversized</td><td>invalid messages, which were dropped</td></tr>
 * <tr><td>{@code raft.transport.refused.streams}</td> <td>reason: no_hello, other_version, other_cluster, other_group,
 *     other_server, lost_data, other_bootstrap, unknown_peer,
 *     unknown_lane, tls</td><td>refused streams</td></tr>
 * <tr><td>{@code raft.transport.connections}</td><td>peer, lane</td><td>how often a connection to the peer was
 *     made</td></tr>
 * <tr><td>{@code raft.transport.connected}</td><td>peer, lane</td><td>gauge: 1 if the peer accepts messages</td></tr>
 * <tr><td>{@code raft.transport.queued.bytes}</td><td>peer, lane</td><td>gauge: bytes waiting for the
 *     connection</td></tr>
 * </table>
 */
package io.raftkv.raft.transport;
