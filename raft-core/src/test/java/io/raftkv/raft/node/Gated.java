package io.raftkv.raft.node;

import java.io.DataInput;
import java.io.DataOutput;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/** Each command waits for a permit. One that is not empty then throws. */
public record Gated(Semaphore gate) implements InMemoryStateMachine.State<Long> {

    @Override
    public Long apply(ByteBuffer command) {
        gate.acquireUninterruptibly();
        if (command.hasRemaining()) {
            throw new IllegalStateException("a bad command");
        }
        return 0L;
    }

    @Override
    public void save(DataOutput out) {}

    @Override
    public void load(DataInput in) {}
}
