package io.raftkv.raft.internal.node;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What precedes a saved state, in files, snapshots and backups. {@link #NONE} takes no bytes, so earlier releases can read a state that
 * was never upgraded.
 *
 * <pre>
 * "raftkv-v" | version u32 | count u32 | for each skipped entry: its id (as writeUTF)
 * </pre>
 *
 * @param version see {@link VersionSwitch}
 */
public record StateHeader(int version, List<String> skipped) {
    static final StateHeader NONE = new StateHeader(0, List.of());

    private static final long MAGIC = 0x7261_6674_6b76_2d76L;

    StateHeader withVersion(int newVersion) {
        return new StateHeader(newVersion, skipped);
    }

    StateHeader withSkipped(String entry) {
        return new StateHeader(
                version, Stream.concat(skipped.stream(), Stream.of(entry)).toList());
    }

    /** The header as replicas compare it: versions 0 and 1 mean the same. */
    public StateHeader compared() {
        return version == 1 ? withVersion(0) : this;
    }

    public void writeTo(DataOutput out) throws IOException {
        if (!equals(NONE)) {
            out.writeLong(MAGIC);
            out.writeInt(version);
            out.writeInt(skipped.size());
            for (String entry : skipped) {
                out.writeUTF(entry);
            }
        }
    }

    /** Leaves the stream at the first byte of the state. */
    public static StateHeader readFrom(BufferedInputStream in) throws IOException {
        in.mark(Long.BYTES);
        var first = ByteBuffer.wrap(in.readNBytes(Long.BYTES));
        if (first.remaining() < Long.BYTES || first.getLong() != MAGIC) {
            in.reset();
            return NONE;
        }
        var data = new DataInputStream(in);
        int version = data.readInt();
        var skipped = new ArrayList<String>();
        for (int left = data.readInt(); left > 0; left--) {
            skipped.add(data.readUTF());
        }
        return new StateHeader(version, List.copyOf(skipped));
    }
}
