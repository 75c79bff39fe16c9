package io.raftkv.client.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.netty.NettyServerBuilder;
import io.raftkv.client.FakeServer;
import io.raftkv.client.FakeServer.Behaviour;
import io.raftkv.client.SlowPort;
import io.raftkv.client.ctl.command.GlobalOptions;
import io.raftkv.client.ctl.format.Durations;
import io.raftkv.client.internal.Commit;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.common.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Checks which requests and exit codes the command line's arguments lead to. */
@Tag("slow")
class KvctlTest {
    private final List<FakeServer> servers = new ArrayList<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private byte[] input = new byte[0];

    @AfterEach
    void stopServers() {
        servers.forEach(FakeServer::close);
    }

    @Test
    void requestThatWasDoneEndsWithZero() {
        var server = server(Behaviour.ANSWERS);

        assertThat(run("put", "key", "value", "--endpoints", at(server))).isZero();

        assertThat(out).hasToString("OK\n");
        assertThat(server.messages()).containsExactly(put("key", "value"));
    }

    @Test
    void disarmClearsEachAlarmAndPrintsIt() {
        var server = server(Behaviour.ANSWERS);

        assertThat(run("alarm", "disarm", "--endpoints", at(server))).isZero();

        assertThat(out).hasToString("memberID:5 alarm:NOSPACE\n");
        assertThat(server.messages())
                .containsExactly(
                        AlarmRequest.getDefaultInstance(),
                        AlarmRequest.newBuilder()
                                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                .setMemberID(5)
                                .setAlarm(AlarmType.NOSPACE)
                                .build());
    }

    @Test
    void defragAndHashkvAddressEachEndpointAndGoOnAfterAFailure() {
        var both = at(server(Behaviour.IS_DOWN)) + "," + at(server(Behaviour.ANSWERS));

        assertThat(run("defrag", "--endpoints", both)).isEqualTo(1);
        assertThat(out.toString()).matches("Finished defragmenting etcd member\\[127.0.0.1:\\d+]. took \\d+ms\\R");
        assertThat(err.toString()).startsWith("Failed to defragment etcd member[127.0.0.1:");

        out.reset();
        assertThat(run("endpoint", "hashkv", "--rev=7", "--endpoints", both)).isEqualTo(1);
        assertThat(out.toString()).matches("127.0.0.1:\\d+, 9, 7\\R");
    }

    @Test
    void healthNeedsAnAnsweredReadAndNoAlarm() {
        var both = at(server(Behaviour.IS_DOWN)) + "," + at(server(Behaviour.ANSWERS));

        assertThat(run("endpoint", "health", "--command-timeout=1s", "--endpoints", both))
                .isEqualTo(1);

        assertThat(out.toString())
                .matches("127.0.0.1:\\d+ is unhealthy: failed to commit proposal: no answer .*\\R"
                        + "127.0.0.1:\\d+ is unhealthy: failed to commit proposal: Active Alarm\\(s\\): NOSPACE\\R");
    }

    @Test
    void slowConnectionIsGivenUpOnlyForAnotherEndpoint() throws IOException {
        var server = server(Behaviour.ANSWERS);
        try (var slow = new SlowPort(server, Duration.ofMillis(1200))) {
            var patient = List.of("--dial-timeout=1s", "--command-timeout=5m", "--endpoints");

            assertThat(run(command(patient, slow.endpoint().toString(), "put", "k", "v")))
                    .isZero();
            assertThat(run(command(patient, slow.endpoint() + "," + at(server), "endpoint", "hashkv")))
                    .isZero();
        }
    }

    private static String[] command(List<String> flags, String... more) {
        return Stream.concat(flags.stream(), Stream.of(more)).toArray(String[]::new);
    }

    @Test
    void statusOfAnEndpointIsALineAndAFailureIsAnError() {
        var both = at(server(Behaviour.IS_DOWN)) + "," + at(server(Behaviour.ANSWERS));

        assertThat(run("endpoint", "status", "--command-timeout=1s", "--endpoints", both))
                .isEqualTo(1);

        assertThat(out.toString())
                .matches("127.0.0.1:\\d+, 0, (, )+0 B, 0 B, 0%, 0 B, false, false, 0, 0, 0, , , false\\R");
        assertThat(err.toString()).startsWith("Failed to get the status of endpoint 127.0.0.1:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"@file", "a=b", "", "--"})
    void oddWordsAreOrdinaryKeysAndValues(String word) {
        var server = server(Behaviour.ANSWERS);

        assertThat(run("--endpoints", at(server), "put", "--", "key", word)).isZero();

        assertThat(server.messages()).containsExactly(put("key", word));
    }

    @Test
    void valueThatIsMissingOrADashIsReadByteByByteFromStandardInput() {
        var server = server(Behaviour.ANSWERS);
        input = new byte[] {-1, 0, '\n'};
        PutRequest expected = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFrom(input))
                .build();

        assertThat(run("put", "key", "--endpoints", at(server))).isZero();
        assertThat(run("put", "key", "-", "--endpoints", at(server))).isZero();

        assertThat(server.messages()).containsExactly(expected, expected);
    }

    /** Only a shell can pass such bytes, because Java also replaces them in the arguments of a new process. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void argumentsThatAreNotUtf8ReachTheServerByteByByte() throws Exception {
        var server = server(Behaviour.ANSWERS);

        assertThat(shell("", "put \"$(printf 'k\\377')\" \"$(printf '\\303\\251\\376')\" --endpoints=" + at(server)))
                .isZero();

        assertThat(server.messages())
                .containsExactly(PutRequest.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[] {'k', (byte) 0xff}))
                        .setValue(ByteString.copyFrom(new byte[] {(byte) 0xc3, (byte) 0xa9, (byte) 0xfe}))
                        .build());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void everyAddressOfANameIsTried(@TempDir Path directory) throws Exception {
        int port = server(Behaviour.ANSWERS).endpoint().port();
        var hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 kv_1\n127.0.0.1 kv_1\n");
        var waiting = new ArrayList<Socket>();
        try (var deaf = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.2"))) {
            while (isAnswered(deaf, waiting)) {
                // The loop ends when the server's accept queue is full.
            }

            assertThat(shell("-Djdk.net.hosts.file=" + hosts, "put k v --endpoints=kv_1:" + port))
                    .isZero();
        } finally {
            for (var socket : waiting) {
                socket.close();
            }
        }
    }

    private static boolean isAnswered(ServerSocket server, List<Socket> sockets) throws IOException {
        var socket = new Socket();
        sockets.add(socket);
        try {
            socket.connect(server.getLocalSocketAddress(), 200);
            return true;
        } catch (SocketTimeoutException full) {
            return false;
        }
    }

    /** Runs the command in a separate process. */
    private static int shell(String jvmFlags, String command) throws Exception {
        var line =
                "exec \"$0\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow "
                        + jvmFlags + " -cp \"$1\" " + Kvctl.class.getName() + " --command-timeout=60s " + command;
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var shell = new ProcessBuilder("sh", "-c", line, java, System.getProperty("java.class.path"))
                .redirectErrorStream(true);
        shell.environment().put("LC_ALL", "C.UTF-8");
        var process = shell.start();
        process.getInputStream().transferTo(System.out);
        return process.waitFor();
    }

    @Test
    void transactionThatIsNotUtf8IsRefused() {
        var server = server(Behaviour.ANSWERS);
        input = "\nput k\u00ff v\n".getBytes(StandardCharsets.ISO_8859_1);

        assertThat(run("txn", "--endpoints", at(server))).isEqualTo(2);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("standard input is not UTF-8");
        assertThat(server.messages()).isEmpty();
    }

    @Test
    void typingErrorIsAnsweredWithWhatWasMeant() {
        run("stauts");
        run("get", "key", "--limt=3");
        run("get", "key", "-w", "yaml");

        assertThat(err.toString(StandardCharsets.UTF_8))
                .contains(
                        "did you mean status? ",
                        "did you mean --limit? ",
                        "'yaml' is none of simple, fields, json, table;");
    }

    /** As the port for other members. */
    @Test
    void portThatServesNoClientsIsNamed() throws IOException {
        var server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.pick()))
                .build()
                .start();
        try {
            String endpoint = "127.0.0.1:" + server.getPort();

            assertThat(run("get", "key", "--endpoints", endpoint)).isEqualTo(1);

            assertThat(err.toString(StandardCharsets.UTF_8))
                    .startsWith("kvctl get: " + endpoint + " does not offer this request; is it a port for clients?");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void ofAFlagThatIsGivenTwiceTheLastOneCounts() {
        var server = server(Behaviour.ANSWERS);

        assertThat(run("get", "key", "--endpoints", at(server), "--limit=1", "--command-timeout=1h", "--limit=2"))
                .isZero();

        assertThat(server.messages())
                .singleElement()
                .isInstanceOfSatisfying(
                        RangeRequest.class,
                        request -> assertThat(request.getLimit()).isEqualTo(2));
    }

    @Test
    void everyOptionOfGetReachesTheServer() {
        var server = server(Behaviour.ANSWERS);

        assertThat(run(
                        "get",
                        "a",
                        "z",
                        "--limit=3",
                        "--rev=7",
                        "--sort-by=modify",
                        "--order=DESCEND",
                        "--keys-only",
                        "--min-create-rev=1",
                        "--max-create-rev=2",
                        "--min-mod-rev=3",
                        "--max-mod-rev=4",
                        "--consistency=s",
                        "--endpoints",
                        at(server)))
                .isZero();

        assertThat(server.messages())
                .containsExactly(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setRangeEnd(ByteString.copyFromUtf8("z"))
                        .setLimit(3)
                        .setRevision(7)
                        .setSortTarget(RangeRequest.SortTarget.MOD)
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setKeysOnly(true)
                        .setMinCreateRevision(1)
                        .setMaxCreateRevision(2)
                        .setMinModRevision(3)
                        .setMaxModRevision(4)
                        .setSerializable(true)
                        .build());
    }

    @Test
    void keyCanKeepItsValueOrItsLease() {
        var server = server(Behaviour.ANSWERS);

        assertThat(run("put", "a", "--ignore-value", "--endpoints", at(server))).isZero();
        assertThat(run("put", "a", "v", "--ignore-lease", "--endpoints", at(server)))
                .isZero();
        assertThat(run("put", "a", "--ignore-value", "--ignore-lease", "--endpoints", at(server)))
                .isZero();

        assertThat(server.messages())
                .containsExactly(
                        put("a", "").toBuilder().setIgnoreValue(true).build(),
                        put("a", "v").toBuilder().setIgnoreLease(true).build(),
                        put("a", "").toBuilder()
                                .setIgnoreValue(true)
                                .setIgnoreLease(true)
                                .build());
        assertThat(run("put", "a", "v", "--ignore-value", "--endpoints", at(server)))
                .isEqualTo(2);
        assertThat(run("put", "a", "v", "--lease=1", "--ignore-lease", "--endpoints", at(server)))
                .isEqualTo(2);
    }

    @Test
    void helpAndVersionAreAlsoCommands() {
        assertThat(run("help", "endpoint")).isZero();
        assertThat(out.toString()).startsWith("Usage: kvctl endpoint");
        out.reset();
        assertThat(run("version")).isZero();
        assertThat(out.toString()).startsWith("kvctl ").contains("\ncommit " + Commit.id());
    }

    @Test
    void interactiveTransactionAsksForItsSections() {
        var server = server(Behaviour.ANSWERS);
        input = "value(\"a\") = \"1\"\n\nput a 2\n\n\n".getBytes(StandardCharsets.UTF_8);

        assertThat(run("txn", "-i", "--endpoints", at(server))).isZero();

        assertThat(out).hasToString("""
                compares:
                success requests (get, put, del):
                failure requests (get, put, del):
                FAILURE
                """);
        assertThat(((TxnRequest) server.messages().getFirst()).getSuccess(0).getRequestPut())
                .isEqualTo(put("a", "2"));
    }

    @Test
    void requestThatWasRefusedEndsWithOneAndTheServersWords() {
        assertThat(run("put", "", "value", "--endpoints", at(server(Behaviour.REFUSES))))
                .isEqualTo(1);

        assertThat(out.size()).isZero();
        assertThat(err).hasToString("kvctl put: etcdserver: key is not provided\n");
    }

    @Test
    void writeThatMayHaveHappenedSaysSoInOneLine() {
        assertThat(run("put", "key", "value", "--endpoints", at(server(Behaviour.DIES))))
                .isEqualTo(1);

        assertThat(err.toString(StandardCharsets.UTF_8))
                .startsWith("kvctl put: outcome unknown: ")
                .doesNotContain("TLS")
                .hasLineCount(1);
    }

    @Test
    void writeThatWasRefusedForLackOfSpaceIsNotCalledUnknown() {
        assertThat(run("put", "key", "value", "--command-timeout=5m", "--endpoints", at(server(Behaviour.LACKS_SPACE))))
                .isEqualTo(1);

        assertThat(err).hasToString("kvctl put: etcdserver: mvcc: database space exceeded\n");
    }

    @Test
    void writeWhoseResponseWasTooLargeSaysThatItHasHappened() {
        var server = server(Behaviour.DOES_IT_AND_HAS_NO_ROOM_FOR_THE_ANSWER);

        assertThat(run("put", "key", "value", "--command-timeout=5m", "--endpoints", at(server)))
                .isEqualTo(1);

        assertThat(err.toString(StandardCharsets.UTF_8)).startsWith("kvctl put: the write has happened: ");
        assertThat(server.messages()).hasSize(1);
    }

    @Test
    void httpsAtAPortWithoutTlsSaysSo() {
        var endpoint = "https://" + at(server(Behaviour.ANSWERS));

        assertThat(run("endpoint", "status", "--dial-timeout=5m", "--command-timeout=5m", "--endpoints", endpoint))
                .isEqualTo(1);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("this port does not use TLS");
    }

    @Test
    void clusterThatIsDownEndsWithOneAfterTheTimeout() {
        assertThat(run("get", "key", "--command-timeout=300ms", "--endpoints", at(server(Behaviour.IS_DOWN))))
                .isEqualTo(1);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("no answer").hasLineCount(1);
    }

    @Test
    void statusOfAClusterThatIsPartlyDownIsShownAndEndsWithOne() {
        assertThat(run("status", "--endpoints", at(server(Behaviour.IS_DOWN)))).isEqualTo(1);

        assertThat(out.toString(StandardCharsets.UTF_8)).contains("ENDPOINT").contains("Connection refused");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "frob",
                "put",
                "put key value more",
                "get key --frob",
                "get key --limit=x",
                "get key --limit=-1",
                "get key --prefix --from-key",
                "get key end --prefix",
                "get key --keys-only --count-only",
                "get key -w=xml",
                "get key --endpoints=nowhere",
                "get key --command-timeout=0",
                "del"
            })
    void badUsageEndsWithTwoAndOneLineThatPointsToHelp(String arguments) {
        assertThat(run(arguments.isEmpty() ? new String[0] : arguments.split(" ")))
                .isEqualTo(2);

        assertThat(out.size()).isZero();
        assertThat(err.toString(StandardCharsets.UTF_8)).endsWith("--help\n").hasLineCount(1);
    }

    @Test
    void malformedTransactionIsBadUsageAndNothingIsSent() {
        var server = server(Behaviour.ANSWERS);
        input = "nonsense\n\nput a b\n".getBytes(StandardCharsets.UTF_8);

        assertThat(run("txn", "--endpoints", at(server))).isEqualTo(2);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("nonsense").hasLineCount(1);
        assertThat(server.messages()).isEmpty();
    }

    @Test
    void typingErrorInAnInteractiveWatchDoesNotEndIt() {
        input = "put a b\nwatch\nwatch --nope a\nwatch \"a\n".getBytes(StandardCharsets.UTF_8);

        assertThat(run("watch", "--interactive")).isOne();

        assertThat(err.toString(StandardCharsets.UTF_8).lines())
                .hasSize(4)
                .allMatch(line -> line.startsWith("kvctl watch: "));
    }

    @Test
    void durationsHaveUnitsAndABareNumberIsSeconds() {
        assertThat(List.of("500ms", "5s", "1m30s", "2h", "7", "1.5s", "0.5m", "1500us"))
                .extracting(Durations::parse)
                .extracting(String::valueOf)
                .containsExactly("PT0.5S", "PT5S", "PT1M30S", "PT2H", "PT7S", "PT1.5S", "PT30S", "PT0.0015S");
        assertThat(List.of("", "0", "0s", "-1s", "5x", "s", "5s!"))
                .extracting(Durations::parse)
                .containsOnlyNulls();
    }

    /** If one argument is not UTF-8, all of them arrive byte by byte. */
    @Test
    void nameOfALockIsTheTextThatWasTypedOrRefused() {
        var kvctl =
                new GlobalOptions(StandardCharsets.ISO_8859_1, new ByteArrayInputStream(input), new PrintStream(out));
        var command = new CommandLine(kvctl);

        assertThat(kvctl.text("gr\u00C3\u00BCn", command)).isEqualTo("gr\u00FCn");
        assertThatThrownBy(() -> kvctl.text("\u00FF", command))
                .isInstanceOf(CommandLine.ParameterException.class)
                .hasMessageContaining("is not UTF-8");
    }

    @Test
    void aMirrorThatWouldCopyItsOwnCopiesIsRefused() {
        var server = server(Behaviour.ANSWERS);

        assertThat(run("make-mirror", at(server), "--endpoints", at(server), "--command-timeout=5m"))
                .isEqualTo(2);

        assertThat(err.toString(StandardCharsets.UTF_8)).contains("the destination is the same cluster");
    }

    private int run(String... arguments) {
        return Kvctl.run(
                arguments,
                new ByteArrayInputStream(input),
                new PrintStream(out, false, StandardCharsets.UTF_8),
                new PrintStream(err, false, StandardCharsets.UTF_8));
    }

    private FakeServer server(Behaviour generator) {
        var server = FakeServer.that(generator);
        servers.add(server);
        return server;
    }

    private static String at(FakeServer server) {
        return server.endpoint().toString();
    }

    private static PutRequest put(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }
}
