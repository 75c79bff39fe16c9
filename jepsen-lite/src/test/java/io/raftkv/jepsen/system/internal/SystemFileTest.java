package io.raftkv.jepsen.system.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.process.ProcessOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemFileTest {
    private static final String PLAIN = """
            ports: {client: 1, peer: 2}
            start: sh --name ${name} --peers ${peers}
            client: sh
            workload: lin-kv
            """;

    @TempDir
    private Path directory;

    private SystemDescription read(byte[] bytes) throws IOException {
        return SystemFile.read(Files.write(directory.resolve("system.yaml"), bytes));
    }

    private SystemDescription read(String text) throws IOException {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Placeholders ofSecond(SystemDescription system) {
        return new Placeholders(
                3,
                List.copyOf(system.ports().keySet()),
                system.peers(),
                2,
                Path.of("/a b; $(c)"),
                (server, port) -> InetSocketAddress.createUnresolved(
                        "h" + server, system.ports().get(port)));
    }

    @Test
    void theWayInWhichTheFileIsSavedChangesNothing() throws IOException {
        SystemDescription plain = read(PLAIN);

        assertThat(read("\uFEFF" + PLAIN.replace("\n", "  \r\n"))).isEqualTo(plain);
        assertThat(read(PLAIN.getBytes(StandardCharsets.UTF_16))).isEqualTo(plain);
        for (String start : List.of(
                "[sh, --name, '${name}', --peers, \"${peers}\"]",
                "\"sh --name '${name}' --peers ${ peers }\"",
                ">\n  sh --name ${name}\n  --peers ${peers}",
                "|\n  sh --name ${name} \\\n    --peers ${peers}")) {
            assertThat(read(PLAIN.replace("sh --name ${name} --peers ${peers}", start)))
                    .as(start)
                    .isEqualTo(plain);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            server: 3                       | has no field 'server', only start, servers
            servers: 10                     | servers must be at most 9
            setup: sh ${adress}             | unknown placeholder ${adress}: use name
            setup: sh ${port.http}          | port.client, port.peer
            setup: sh ${n4.address}         | the servers are n1 to n3
            setup: sh ${name                | without its }
            setup: sh {name}                | write the placeholder as ${name}
            setup: sh $port.peer            | write the placeholder as ${port.peer}
            setup: sh a > b                 | runs without a shell
            setup: A=1 sh                   | put it under env
            setup: sh 'a                    | quotation mark that is not closed
            setup: sh “a b”                 | curly quotation mark
            setup: no-such-program          | is not on the PATH
            setup: ./no-such-program        | is no executable file
            setup: [sh, ${name}]            | in quotation marks
            setup: sh ${env.NOT_SET_AT_ALL} | is not set
            peers: ${peers}                 | unknown placeholder ${peers}
            files: {../up: text}            | is no plain name
            consistency: serializable       | checks 'linearizable'
            faults: [kill, partitions]      | unknown fault 'partitions'
            faults: primaries               | add leader
            overrides: {n4: {start: sh}}    | the servers are n1 to n3
            overrides: {n1: {client: sh}}   | has no field 'client'
            start-order: [n1]               | needs ready
            stop: SIGKILL                   | one of SIGTERM, SIGINT
            custom-faults: {kill: sh}       | the name of a built-in fault
            custom-faults: {a: {end: sh}}   | begin
            custom-faults: {a: {at: leader}} | add leader
            timeout: 5                      | such as 5s
            workload: g-set                 | has workload twice
            """)
    void aMistakeGetsOneLineWithItsPlaceAndTheFix(String line, String message) {
        assertThatThrownBy(() -> read(PLAIN + line + "\n"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("system.yaml: line 5: ", message)
                .hasMessageNotContaining("\n");
    }

    @Test
    void aValueStaysOneArgumentAndIsNotFilledInAgain() throws IOException {
        assertThat(ofSecond(read(PLAIN)).command(List.of("--data=${data}", "${others}", "$${name}", "${n3.port.peer}")))
                .containsExactly("--data=/a b; $(c)/data", "h1:1,h3:1", "${name}", "2");
    }

    @Test
    void serversBecomeLinesOfAFileOrArgumentsOfTheirOwn() throws IOException {
        Placeholders values = ofSecond(read(PLAIN + "peers: s.${number}=${address}\npeer-separator: ' '"));

        assertThat(values.file("id=${number}\n  ${others}\n")).isEqualTo("id=2\n  s.1=h1\n  s.3=h3\n");
        assertThat(values.command(List.of("${peers}"))).containsExactly("s.1=h1", "s.2=h2", "s.3=h3");
    }

    @ParameterizedTest
    @CsvSource({
        "etcd/system.yaml, etcd/client.py",
        "etcd/raft-kv.yaml, etcd/client.py",
        "redis/system.yaml, redis/client.py",
        "redis-aof/system.yaml, redis-aof/client.py",
        "postgresql/system.yaml, postgresql/client.py",
        "keyspaces/system.yaml, keyspaces/client.py",
        "etcd/operations.yaml, etcd/client.py",
        "zookeeper/sequential.yaml, zookeeper/client.py",
        "zookeeper/reads.yaml, zookeeper/client.py",
        "zookeeper/writes.yaml, zookeeper/client.py",
        "ratis/system.yaml, http_client.py",
        "hashicorp-raft/system.yaml, http_client.py"
    })
    void anExampleAndItsClientHaveAtMost80Lines(String file, String client) throws IOException {
        Path examples = Path.of("examples", "systems");

        assertThat(Files.readAllLines(examples.resolve(file)).size()
                        + Files.readAllLines(examples.resolve(client)).size())
                .isLessThanOrEqualTo(80);
    }

    @Test
    void aSearchOwesTheFaultsForWhichTheFileHasCommandsOrAClaim() throws IOException {
        var system = read(PLAIN + "stop: int\nupgrade: sh\ncustom-faults: {failover: sh}\nwrites-resume-within: 8s");

        assertThat(new SystemWorld(system, ProcessOptions.NetworkKind.NAMESPACES, null, Map.of()).kinds(3))
                .endsWith("graceful-stop", "rolling-upgrade", "custom:failover", "rolling-outage");
        assertThat(system.test("rolling-outage", 1).schedule().toString())
                .hasLineCount(12)
                .startsWith("5000ms rolling-outage start kill S1\n15000ms rolling-outage end restart S1");
    }

    @Test
    void aSearchOwesNoPowerLossIfTheServersKeepTheirFilesElsewhere() throws IOException {
        assertThat(new SystemWorld(read(PLAIN), ProcessOptions.NetworkKind.NAMESPACES, null, Map.of()).kinds(3))
                .doesNotContain("power-loss", "power-loss-all");
        assertThat(read(PLAIN + "env: {HOME: '${data}'}").namesItsDirectory()).isTrue();
    }

    @Test
    void actionsSurviveTheTextOfASchedule() throws IOException {
        var system = read(PLAIN + "custom-faults: {failover: sh}");
        Schedule schedule = system.test(system.qualified("failover+graceful-stop+disk-truncate"), 1)
                .schedule();

        assertThat(schedule.toString()).contains("custom:failover start at S");
        assertThat(Schedule.parse(schedule.toString())).isEqualTo(schedule);
    }

    @Test
    void aLockCannotClaimAvailability() {
        assertThatThrownBy(() -> read(PLAIN.replace("lin-kv", "lock") + "writes-resume-within: 5s\n"))
                .hasMessageContainingAll("line 5: ", "another workload");
    }
}
