package io.raftkv.raft.session;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.VersionedState;
import io.raftkv.raft.session.SessionFormat.Kind;
import io.raftkv.raft.session.SessionFormat.Outcome;
import io.raftkv.raft.session.SessionFormat.Reply;
import io.raftkv.raft.session.SessionFormat.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientSessionsTest {
    private static final long NONCE = 77;

    private Sum sum = new Sum();
    private ClientSessions sessions = new ClientSessions(sum);

    @Test
    void snapshotHasTheFormatOfTheBareStateUntilASessionBegins() throws IOException {
        var _ = sessions.apply(bytes(5));
        assertThat(saved(sessions)).isEqualTo(saved(sum));

        long session = register();
        var _ = send(new Request(Kind.CLOSE, session, NONCE, 0, 0, ByteBuffer.allocate(0)));
        restart(saved(sessions));
        assertThat(register()).isGreaterThan(session);
    }

    @Test
    void repeatedCommandGetsItsFirstResultAndIsNotAppliedAgain() {
        long session = register();
        var _ = add(session, 1, 0);
        assertThat(add(session, 2, 0).result()).isEqualTo(bytes(2));

        assertThat(add(session, 1, 0).result()).isEqualTo(bytes(1));
        assertThat(sum.value()).isEqualTo(2);
    }

    @Test
    void lateCopyOfACommandThatItsClientHasGivenUpHasNoEffect() {
        long session = register();
        var _ = add(session, 2, 1);

        assertThat(add(session, 1, 0).outcome()).isEqualTo(Outcome.SESSION_EXPIRED);
        assertThat(sum.value()).isEqualTo(1);
    }

    @Test
    void snapshotHasTheResultsAndTheOrderInWhichSessionsEnd() throws IOException {
        long first = register();
        long second = register();
        var _ = add(first, 1, 0);
        restart(saved(sessions));
        for (int more = 2; more <= ClientSessions.MAX_SESSIONS; more++) {
            assertThat(register()).isEqualTo(more + 1);
        }

        assertThat(add(second, 1, 0).outcome()).isEqualTo(Outcome.SESSION_EXPIRED);
        assertThat(add(first, 1, 0).result()).isEqualTo(bytes(1));
        assertThat(sum.value()).isEqualTo(1);
    }

    @Test
    void resultsThatNobodyFetchesAreBounded() throws IOException {
        sessions = new ClientSessions(new InMemoryStateMachine.State<>() {
            @Override
            public ByteBuffer apply(ByteBuffer command) {
                return ByteBuffer.allocate((int) ClientSessions.MAX_RESULT_BYTES / 4);
            }

            @Override
            public void save(DataOutput out) {}

            @Override
            public void load(DataInput in) {}
        });
        long session = register();
        for (int number = 1; number <= 4; number++) {
            assertThat(add(session, number, 0).outcome()).isEqualTo(Outcome.OK);
        }

        assertThat(add(session, 1, 0).outcome()).isEqualTo(Outcome.SESSION_EXPIRED);
        assertThat(saved(sessions)).hasSizeLessThan(100);
    }

    @Test
    void clientWithTheIdOfAnotherOneIsNotTakenForIt() {
        long session = register();

        assertThat(send(new Request(Kind.COMMAND, session, NONCE + 1, 1, 0, bytes(1)))
                        .outcome())
                .isEqualTo(Outcome.SESSION_EXPIRED);
    }

    @Test
    void stateAndCommandsFromBeforeSessionsAreAccepted() throws IOException {
        var _ = sum.apply(bytes(40));
        restart(saved(sum));

        assertThat(sessions.apply(bytes(2))).isEqualTo(bytes(42));
    }

    /** The bytes of the first format, which logs and snapshots keep. */
    @Test
    void formatStaysAsItIs() throws IOException {
        var hex = HexFormat.of();
        String saved = "726166746b762d73" + "0000000000000005" + "00000001" + "0000000000000005" + "000000000000004d"
                + "0000000000000001" + "00000001" + "0000000000000002" + "00000001" + "ab" + "0000000000000009";
        String repeated = "726166746b762d73" + "01" + "0000000000000005" + "000000000000004d" + "0000000000000002"
                + "0000000000000001" + "0000000000000001";
        restart(hex.parseHex(saved));

        assertThat(sessions.apply(ByteBuffer.wrap(hex.parseHex(repeated))).array())
                .isEqualTo(hex.parseHex("726166746b762d73" + "00" + "ab"));
        assertThat(hex.formatHex(saved(sessions))).isEqualTo(saved);
    }

    @Test
    void stateLearnsOfItsSkippedCommand() {
        var skipped = new ArrayList<ByteBuffer>();
        sessions = new ClientSessions(new VersionedState<>() {
            @Override
            public ByteBuffer apply(ByteBuffer command, Context context) {
                return command;
            }

            @Override
            public void skip(ByteBuffer command) {
                skipped.add(command);
            }

            @Override
            public void save(DataOutput out) {}

            @Override
            public void load(DataInput in) {}
        });

        sessions.skip(new Request(Kind.COMMAND, 1, NONCE, 1, 0, bytes(7)).encode());

        assertThat(skipped).containsExactly(bytes(7));
    }

    @Test
    void stateLoadsFromAnInputThatIsNoStream(@TempDir Path directory) throws IOException {
        var _ = sum.apply(bytes(40));
        Path file = Files.write(directory.resolve("state"), saved(sum));
        var loaded = new Sum();

        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            new ClientSessions(loaded).load(in);
        }

        assertThat(loaded.value()).isEqualTo(40);
    }

    @Test
    void damagedRequestStopsNoServer() {
        ByteBuffer whole = new Request(Kind.COMMAND, register(), NONCE, 1, 0, ByteBuffer.allocate(0)).encode();
        for (int length = Long.BYTES; length < whole.remaining(); length++) {
            assertThat(sessions.apply(whole.slice(0, length))).isEqualTo(new Reply(Outcome.MALFORMED).encode());
        }
        assertThat(sessions.apply(whole.put(Long.BYTES, (byte) -1))).isEqualTo(new Reply(Outcome.MALFORMED).encode());
    }

    private long register() {
        return send(new Request(Kind.REGISTER, 0, NONCE, 0, 0, ByteBuffer.allocate(0)))
                .result()
                .getLong();
    }

    private Reply add(long session, long number, long answered) {
        return send(new Request(Kind.COMMAND, session, NONCE, number, answered, bytes(1)));
    }

    private Reply send(Request request) {
        return Reply.decode(sessions.apply(request.encode()));
    }

    private static byte[] saved(InMemoryStateMachine.State<?> state) throws IOException {
        var bytes = new ByteArrayOutputStream();
        state.save(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private void restart(byte[] saved) throws IOException {
        sum = new Sum();
        sessions = new ClientSessions(sum);
        sessions.load(new DataInputStream(new ByteArrayInputStream(saved)));
    }
}
