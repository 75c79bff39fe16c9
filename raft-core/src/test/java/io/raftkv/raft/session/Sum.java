package io.raftkv.raft.session;

import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.Queryable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Adds numbers. Its result is a buffer that it uses again, as sessions allow. */
public final class Sum implements InMemoryStateMachine.State<ByteBuffer>, Queryable<ByteBuffer> {
    private final ByteBuffer sum = bytes(0);

    public static ByteBuffer bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    public long value() {
        return sum.getLong(0);
    }

    @Override
    public ByteBuffer apply(ByteBuffer command) {
        return sum.putLong(0, value() + command.getLong());
    }

    @Override
    public ByteBuffer query(ByteBuffer question) {
        if (question.hasRemaining()) {
            throw new UnsupportedOperationException("only the empty question is known");
        }
        return sum;
    }

    @Override
    public void save(DataOutput out) throws IOException {
        out.writeLong(value());
    }

    @Override
    public void load(DataInput in) throws IOException {
        sum.putLong(0, in.readLong());
    }
}
