package io.raftkv.raft.node;

import java.io.DataInput;
import java.io.DataOutput;
import java.nio.ByteBuffer;

/** For tests that apply no commands. */
public final class Nothing implements InMemoryStateMachine.State<Long> {

    @Override
    public Long apply(ByteBuffer command) {
        return 0L;
    }

    @Override
    public void save(DataOutput out) {}

    @Override
    public void load(DataInput in) {}
}
