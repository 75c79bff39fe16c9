package io.raftkv.raft.internal.node.request;

import io.raftkv.raft.node.RaftException;
import java.util.List;

/** The reads that the leader has confirmed, and that wait until their index is applied (D 6.4). The {@code Applier} holds them. */
public interface GrantedReads {
    /** Reads that may be served when {@code readIndex} is applied. The earliest deadline applies to all of them. */
    record Readers(long readIndex, List<PendingReads.PendingRead> reads) {
        public long deadline() {
            return reads.getFirst().deadline();
        }

        public boolean includeQuery() {
            for (PendingReads.PendingRead read : reads) {
                if (read.isQuery()) {
                    return true;
                }
            }
            return false;
        }
    }

    void read(Readers granted);

    int waitingReaders();

    void expireReaders(long now);

    long nextDeadline();

    void failReaders(RaftException.Stopped reason);
}
