package io.raftkv.raft.node;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.transport.Transport;
import java.util.Map;

/** For a server that is alone. */
public final class NoNetwork implements Transport {
    @Override
    public void start(Receiver receiver) {}

    @Override
    public void setPeers(Map<Long, String> addresses) {}

    @Override
    public void send(Message message) {}

    @Override
    public void send(SnapshotPart part) {}

    @Override
    public void close() {}
}
