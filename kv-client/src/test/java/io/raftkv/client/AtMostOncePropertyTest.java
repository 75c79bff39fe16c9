package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.constraints.Size;

/** Whatever the servers do, a put is executed at most once, and the client reports its outcome correctly. */
class AtMostOncePropertyTest {
    private static final Set<FakeServer.Behaviour> DONE = EnumSet.of(
            FakeServer.Behaviour.ANSWERS,
            FakeServer.Behaviour.DOES_IT_AND_DIES,
            FakeServer.Behaviour.DOES_IT_AND_STAYS_SILENT,
            FakeServer.Behaviour.DOES_IT_AND_LOSES_LEADERSHIP);

    private static final Duration TIMEOUT = Duration.ofMillis(300);

    @Property(tries = 40, shrinking = ShrinkingMode.OFF)
    void putIsDoneAtMostOnceAndItsResultTellsTheTruth(@ForAll @Size(3) List<FakeServer.Behaviour> generators) {
        List<FakeServer> servers = generators.stream().map(FakeServer::that).toList();
        try (var client = new KvClient(
                KvClientConfig.of(servers.stream().map(FakeServer::endpoint).toList())
                        .requestTimeout(TIMEOUT))) {
            long begin = System.nanoTime();
            String result = resultOfAPut(client);
            boolean timeIsOver = System.nanoTime() - begin >= TIMEOUT.toNanos();

            long sent = servers.stream()
                    .mapToLong(server -> server.requests().size())
                    .sum();
            long done = 0;
            for (int i = 0; i < generators.size(); i++) {
                done += DONE.contains(generators.get(i))
                        ? servers.get(i).requests().size()
                        : 0;
            }
            switch (result) {
                case "ok" -> assertThat(done).isEqualTo(1);
                case "unknown" -> {
                    assertThat(done).isLessThanOrEqualTo(1);
                    // On a busy machine, the timeout can pass before a sent request arrives.
                    assertThat(sent > 0 || timeIsOver).isTrue();
                }
                default -> assertThat(done).isZero();
            }
        } finally {
            servers.forEach(FakeServer::close);
        }
    }

    private static String resultOfAPut(KvClient client) {
        try {
            client.put("key", "value");
            return "ok";
        } catch (OutcomeUnknownException e) {
            return "unknown";
        } catch (RequestRefusedException | UnavailableException e) {
            return "not done";
        }
    }
}
