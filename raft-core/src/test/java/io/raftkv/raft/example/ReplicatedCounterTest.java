package io.raftkv.raft.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.common.FreePorts;
import io.raftkv.raft.node.RaftNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The examples of the manual: they run, and they are what the manual shows. */
class ReplicatedCounterTest {

    private static final int MAX_LINES = 40;

    @Test
    void threeServersCountTogetherAndGoOnAfterARestart(@TempDir Path directory) throws IOException {
        var addresses = new TreeMap<Long, InetSocketAddress>();
        var cluster = new TreeMap<Long, String>();
        for (long id = 1; id <= 3; id++) {
            addresses.put(id, freeAddress());
            cluster.put(id, "127.0.0.1:" + addresses.get(id).getPort());
        }
        List<RaftNode<Long>> nodes = new ArrayList<>();
        addresses.forEach(
                (id, address) -> nodes.add(ReplicatedCounter.start(id, address, cluster, directory.resolve("n" + id))));
        add(nodes.get(0), 40);
        assertThat(add(nodes.get(1), 2)).isGreaterThanOrEqualTo(42);

        nodes.get(2).close();
        nodes.set(2, ReplicatedCounter.start(3, addresses.get(3L), cluster, directory.resolve("n3")));
        long before = add(nodes.get(0), 0);
        assertThat(add(nodes.get(2), 8)).isGreaterThanOrEqualTo(before + 8);
        nodes.forEach(RaftNode::close);
    }

    @Test
    void twoGroupsInOneProgramCountApartAndSurviveARestartButNotOnAnEmptyDisk(@TempDir Path directory)
            throws IOException {
        var addresses = new TreeMap<Long, InetSocketAddress>();
        var cluster = new TreeMap<Long, String>();
        for (long id = 1; id <= 3; id++) {
            addresses.put(id, freeAddress());
            cluster.put(id, "127.0.0.1:" + addresses.get(id).getPort());
        }
        List<TwoCounters> hosts = new ArrayList<>();
        addresses.forEach(
                (id, address) -> hosts.add(TwoCounters.start(id, address, cluster, directory.resolve("n" + id))));
        add(hosts.get(0).apples(), 40);

        hosts.get(2).stop();
        hosts.set(2, TwoCounters.start(3, addresses.get(3L), cluster, directory.resolve("n3")));
        assertThat(add(hosts.get(2).apples(), 2)).isGreaterThanOrEqualTo(42);
        assertThat(add(hosts.get(2).pears(), 0)).isZero();

        hosts.get(2).stop();
        hosts.set(2, TwoCounters.start(3, addresses.get(3L), cluster, directory.resolve("empty")));
        assertThat(hosts.get(2).apples().failure())
                .failsWithin(Duration.ofMinutes(2))
                .withThrowableThat()
                .withMessageContaining("has taken part in the cluster before");
        assertThat(add(hosts.get(0).apples(), 0)).isGreaterThanOrEqualTo(42);
        hosts.forEach(TwoCounters::stop);
    }

    /** Adds, again if the outcome is unknown: so the sum may be larger than what was asked for, never smaller. */
    private static long add(RaftNode<Long> node, long number) {
        var sum = new long[1];
        await().until(() -> {
            var answer = node.propose(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
            answer.handle((counted, failure) -> {
                        sum[0] = failure == null ? counted : -1;
                        return null;
                    })
                    .join();
            return sum[0] >= 0;
        });
        return sum[0];
    }

    private static InetSocketAddress freeAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.pick());
    }

    @ParameterizedTest
    @CsvSource({
        "ReplicatedCounter, node.md, (?ms)^    /\\*\\* One server.*?^    }",
        "TwoCounters, multi-group.md, (?s)/\\*\\* .*}"
    })
    void manualShowsTheExampleAsItIs(String example, String page, String excerpt) throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/raftkv/raft/example/" + example + ".java"));
        assertThat(source.substring(source.indexOf("/** ")).lines()).hasSizeLessThanOrEqualTo(MAX_LINES);
        String shown = Pattern.compile(excerpt)
                .matcher(source)
                .results()
                .findFirst()
                .orElseThrow()
                .group()
                .stripIndent();
        assertThat(Path.of("docs", page)).content().contains(shown);
    }
}
