package io.raftkv.client.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.raftkv.AddKeyspaceRequest;
import io.raftkv.client.proto.raftkv.DrainMachineRequest;
import io.raftkv.client.proto.raftkv.KeyspacePlan;
import io.raftkv.client.proto.raftkv.KeyspaceStatusRequest;
import io.raftkv.client.proto.raftkv.KeyspaceStatusResponse;
import io.raftkv.client.proto.raftkv.KeyspacesGrpc;
import io.raftkv.client.proto.raftkv.MoveKeyspaceRequest;
import io.raftkv.client.proto.raftkv.SetKeyspaceRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class KeyspaceCommandTest {
    private static final String MACHINES = " machines {id: 1 name: 'n1' health: 'up'}"
            + " machines {id: 2 name: 'n2' health: 'up' draining: true replicas: 1 room_bytes: 5000}";
    private static final String ON_N1 = "replicas {id: 3 machine: 'n1' machine_id: 1 state: 'voter'}";
    private static final String ON_N2 = "replicas {id: 4 machine: 'n2' machine_id: 2 state: 'voter'}";
    private static final String MOVING = "condition: MOVING notes: 'is catching up' "
            + ON_N1.replace("voter", "leaving") + ON_N2.replace("voter", "joining");

    private final List<Message> changes = new CopyOnWriteArrayList<>();
    private final Queue<KeyspaceStatusResponse> statuses = new ConcurrentLinkedQueue<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Cluster())
            .build()
            .start();

    KeyspaceCommandTest() throws IOException {}

    @AfterEach
    void stop() throws InterruptedException {
        server.shutdownNow().awaitTermination();
    }

    private int kvctl(String line) {
        String[] words = (line + " --command-timeout=1m --endpoints=127.0.0.1:" + server.getPort()).split(" ");
        return Kvctl.run(
                words,
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8));
    }

    /** Each status of the keyspace {@code a} is reported once. */
    private void reports(String... keyspaces) throws IOException {
        for (String keyspace : keyspaces) {
            statuses.add(TextFormat.parse(
                    "keyspaces {name: 'a' wanted_replicas: 1 " + keyspace + "}" + MACHINES,
                    KeyspaceStatusResponse.class));
        }
    }

    @Test
    void addReturnsWhenTheKeyspaceServesAndIgnoresTheKeyspaceOption() throws IOException {
        reports("condition: STARTING", "condition: READY " + ON_N1);

        assertThat(kvctl("--keyspace other keyspace add a --replicas 1 --quota 2GiB"))
                .isZero();

        assertThat(changes)
                .containsExactly(AddKeyspaceRequest.newBuilder()
                        .setName("a")
                        .setReplicas(1)
                        .setQuotaBytes(2L << 30)
                        .build());
        assertThat(out.toString(UTF_8)).isEqualTo("a step\nKeyspace a serves on n1\n");
    }

    @Test
    void setSendsOnlyWhatIsGivenAndWaitsOnlyForReplicas() throws IOException {
        reports("condition: MOVING " + ON_N1 + ON_N2, "condition: READY " + ON_N1);

        assertThat(kvctl("keyspace set a --quota default --rate 0")).isZero();
        assertThat(kvctl("keyspace set a --replicas 1")).isZero();

        var request = SetKeyspaceRequest.newBuilder().setName("a");
        assertThat(changes)
                .containsExactly(
                        request.clone().setQuotaBytes(0).setRate(0).build(),
                        request.setReplicas(1).build());
        assertThat(out.toString(UTF_8)).isEqualTo("a step\na step\nKeyspace a serves on n1\n");
    }

    @Test
    void rateOfANewKeyspaceIsSentInACallThatAnEarlierServerRefuses() {
        assertThat(kvctl("keyspace add a --rate 5 --dry-run")).isZero();

        assertThat(changes).singleElement().isInstanceOfSatisfying(SetKeyspaceRequest.class, request -> {
            assertThat(request.getAdd()).isTrue();
            assertThat(request.getRate()).isEqualTo(5);
        });
    }

    @Test
    void moveShowsEachNoteOnceUntilTheOldReplicaHasLeft() throws IOException {
        reports(
                MOVING,
                MOVING,
                "condition: MOVING " + ON_N1.replace("voter", "leaving") + ON_N2,
                "condition: READY " + ON_N2);

        assertThat(kvctl("keyspace move a --to n2")).isZero();

        assertThat(err.toString(UTF_8)).isEqualTo("a: is catching up\n");
        assertThat(out.toString(UTF_8)).endsWith("Keyspace a serves on n2\n");
    }

    @Test
    void moveThatTheClusterGivesUpFails() throws IOException {
        reports(MOVING, "condition: READY " + ON_N1);

        assertThat(kvctl("keyspace move a --to n2")).isEqualTo(1);

        assertThat(err.toString(UTF_8)).contains("the move to n2 was given up");
    }

    @Test
    void dryRunWaitsForNothing() {
        assertThat(kvctl("keyspace drain n2 --dry-run -w json")).isZero();

        assertThat(changes)
                .containsExactly(DrainMachineRequest.newBuilder()
                        .setMachine("n2")
                        .setDryRun(true)
                        .build());
        assertThat(out.toString(UTF_8)).isEqualTo("{\"steps\":[\"a step\"]}\n");
    }

    @Test
    void statusShowsKeyspacesMachinesAndNotes() throws IOException {
        reports("leader: 'n1' rate: 50 " + MOVING);

        assertThat(kvctl("keyspace status -w simple")).isZero();

        assertThat(out.toString(UTF_8).lines())
                .containsExactly(
                        "a, moving, n1, n1(leaving) n2(joining), default, 50/s, 1",
                        "n1, up, , false, , 0, 0",
                        "n2, up, , true, 5.0 kB, 1, 0",
                        "a: is catching up");
    }

    @ParameterizedTest
    @CsvSource({
        "keyspace remove a, add --confirm a",
        "keyspace remove a --confirm b, add --confirm a",
        "keyspace add a --quota 99999999999TiB, is not a positive size",
        "keyspace add a --rate 3000000000, is too large",
        "keyspace add a --rate=-3000000000, is too small",
        "keyspace add a --rate 1.5, is not a whole number",
        "keyspace add a --quota 2, has no unit",
        "keyspace add a --quota 2048, has no unit",
        "keyspace set a, at least one of",
        "keyspace set a --rate=-1, must not be negative",
        "keyspace remove default, cannot be removed",
        "keyspace add a --replicas 0, at least 1",
        "get k --keyspace Events, lower-case letters"
    })
    void invalidUsageSendsNothing(String line, String message) {
        assertThat(kvctl(line)).isEqualTo(2);

        assertThat(err.toString(UTF_8)).contains(message).hasLineCount(1);
        assertThat(changes).isEmpty();
    }

    private final class Cluster extends KeyspacesGrpc.KeyspacesImplBase {
        @Override
        public void add(AddKeyspaceRequest request, StreamObserver<KeyspacePlan> answer) {
            change(request, answer);
        }

        @Override
        public void set(SetKeyspaceRequest request, StreamObserver<KeyspacePlan> answer) {
            change(request, answer);
        }

        @Override
        public void move(MoveKeyspaceRequest request, StreamObserver<KeyspacePlan> answer) {
            change(request, answer);
        }

        @Override
        public void drain(DrainMachineRequest request, StreamObserver<KeyspacePlan> answer) {
            change(request, answer);
        }

        @Override
        public void status(KeyspaceStatusRequest request, StreamObserver<KeyspaceStatusResponse> answer) {
            answer.onNext(statuses.remove());
            answer.onCompleted();
        }

        private void change(Message request, StreamObserver<KeyspacePlan> answer) {
            changes.add(request);
            answer.onNext(KeyspacePlan.newBuilder().addSteps("a step").build());
            answer.onCompleted();
        }
    }
}
