package io.raftkv.jepsen.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The project in {@code raft-core/example}, used as its page in the manual says. */
@Tag("slow")
class EmbeddedCounterIT extends ExampleProject {
    private static final Pattern LEADER = Pattern.compile("server (\\d) leads with fencing token (\\d+)");

    EmbeddedCounterIT() {
        super("example", "Counter", "embed.md", 80, 10);
    }

    @Test
    @SuppressWarnings("try") // the socket only reserves the ports
    void countsExactlyThroughAKilledLeaderAJoinAndALostMajority() throws IOException, InterruptedException {
        try (var unused = reservePorts()) {
            var commands = commandsOnPage();
            Process three = run("servers", 1, commands.remove());
            await().atMost(TIMEOUT).until(() -> !leaders().isEmpty());
            awaitVoters(3);
            Process client = run("client", 1, commands.remove());
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> output("client").lines().count() > 100);
            MatchResult killed = leaders().getLast();
            String pid = output("servers").replaceAll("(?s).*server " + killed.group(1) + " is process (\\d+).*", "$1");
            ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly();

            assertThat(client.waitFor()).as(output("client")).isZero();
            assertThat(output("client").lines())
                    .containsExactlyElementsOf(Stream.concat(
                                    IntStream.rangeClosed(1, 3_000).mapToObj(String::valueOf), Stream.of("total 3000"))
                            .toList());
            await().atMost(TIMEOUT)
                    .until(() -> Long.parseLong(leaders().getLast().group(2)) > Long.parseLong(killed.group(2)));

            Process fourth = run("fourth", 1, commands.remove());
            assertThat(commands).isEmpty();
            awaitVoters(SERVERS);
            assertThat(count(1)).isEqualTo("total 3001"); // three of four, so the new server has it

            kill(three);
            kill(fourth);
            assertThat(run("recovery", 2, "init-from", "1", "data/1-4").waitFor())
                    .as(output("recovery"))
                    .isZero();
            var unusedServer = run("recovered", 2, "start", "1");
            await().atMost(TIMEOUT).until(() -> output("recovered").contains("leads"));
            assertThat(count(2)).isEqualTo("total 3002");
        }
    }

    private String count(int cluster) throws IOException, InterruptedException {
        assertThat(run("count", cluster, "count", "1").waitFor())
                .as(output("count"))
                .isZero();
        return output("count").lines().toList().getLast();
    }

    private List<MatchResult> leaders() throws IOException {
        return LEADER.matcher(output("servers")).results().toList();
    }
}
