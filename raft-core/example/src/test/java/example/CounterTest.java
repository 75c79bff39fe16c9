package example;

import static example.Counter.bytes;

import io.raftkv.jepsen.junit.ClusterTest;
import io.raftkv.jepsen.junit.SimulatedTest;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.session.ClientSessions;
import java.time.Duration;

class CounterTest {
    @ClusterTest(seeds = 10)
    void everyAdditionCountsOnce(SimulatedTest test) {
        test.clientsOfState(() -> new ClientSessions(new Counter()))
                .runAgainstItself(random ->
                        random.nextBoolean() ? Command.of("add", 1L, bytes(1)) : Command.query("read", null, bytes(0)));
        test.nemesis().inject("partition-one+power-loss");
        test.runFor(Duration.ofSeconds(20));
    }
}
