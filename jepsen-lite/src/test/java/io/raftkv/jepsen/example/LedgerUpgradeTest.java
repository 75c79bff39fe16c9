package io.raftkv.jepsen.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.jepsen.junit.ClusterTest;
import io.raftkv.jepsen.junit.SimulatedTest;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.session.ClientSessions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class LedgerUpgradeTest {
    @ClusterTest(seeds = 2)
    void noAnswerChanges(SimulatedTest test) {
        test.clientsOfState(() -> new ClientSessions(new Ledger())).runAgainstItself(random -> {
            boolean refunds = test.version() >= 2 && random.nextBoolean();
            String text = refunds ? "refund %d" : "pay %d " + random.nextInt(200);
            String command = text.formatted(random.nextInt(1_000));
            return Command.of("command", command, UTF_8.encode(command));
        });
        test.nemesis().inject("partition-one+power-loss");
        test.rollingUpgrade(() -> new ClientSessions(new LedgerV2()), Duration.ofSeconds(40));
    }
}
