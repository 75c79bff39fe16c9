package io.raftkv.raft.internal.transport;

import io.grpc.Drainable;
import io.raftkv.benchmarks.micro.CommandEntries;
import io.raftkv.benchmarks.micro.Microbenchmark;
import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.transport.GrpcTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * The cost of encoding and decoding an AppendEntries with 256-byte entries, as gRPC does it at the two ends of a
 * stream.
 *
 * <p>This class is in the measured package, because {@link GrpcTransport} would also use a socket, which {@code
 * StreamBenchmark} measures.
 */
public class MarshallingBenchmark extends Microbenchmark {

    /** The number of entries in the message. */
    @Param({"1", "64", "1024"})
    private int batch;

    private final MessageEncoder encoder = new MessageEncoder(new Envelopes(1, 1));
    private final ByteArrayOutputStream wire = new ByteArrayOutputStream();
    private AppendEntries message = appendEntries(0);
    private byte[] received = {};

    /** Creates the message, and its encoded form for {@link #decode}. */
    @Setup
    public void makeMessage() throws IOException, MalformedMessageException {
        message = appendEntries(batch);
        encode();
        received = wire.toByteArray();
        Invariants.check(message.equals(decode()), () -> "the decoded message must equal the encoded one");
    }

    private static AppendEntries appendEntries(int entries) {
        return new AppendEntries(1, 2, 1, LogPosition.ORIGIN, CommandEntries.first(entries), 0, 0);
    }

    /** Encodes the message into a buffer. gRPC copies payloads to it. */
    @Benchmark
    public int encode() throws IOException {
        wire.reset();
        ((Drainable) SendMethod.SENDER.streamRequest(encoder.encode(message))).drainTo(wire);
        return wire.size();
    }

    /** Decodes the message from gRPC's buffer, from which payloads are copied once. */
    @Benchmark
    public Message decode() throws MalformedMessageException {
        var bytes = SendMethod.RECEIVER.parseRequest(new ByteArrayInputStream(received));
        return MessageDecoder.decode(MessageDecoder.parse(bytes));
    }
}
