package io.raftkv.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.server.LoggedLines;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.kv.RequestTimes.Stage;
import io.raftkv.server.observe.ClientIdentity;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {

    private final LoggedLines logged = new LoggedLines(SlowRequests.class);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private long now;
    private final SlowRequests slow = new SlowRequests(RequestLogs.DEFAULTS, registry, () -> now);

    @AfterEach
    void stopListening() {
        logged.close();
    }

    @Test
    void applyingHasItsOwnLimitAndWaitingForALockHasNone() {
        check("Put", Stage.CONSENSUS, 200);
        check("Authenticate", Stage.APPLYING, 200);
        check("Lock", Stage.APPLYING, 60_000);
        check("Range", Stage.APPLYING, 200);

        assertThat(lines())
                .singleElement()
                .asString()
                .startsWith("slow request: Range took 200 ms, mostly in the stage applying;");
    }

    @Test
    void tenLinesAMinuteAreLoggedAndTheOtherRequestsCounted() {
        for (int i = 0; i <= 600; i++) {
            now = i * 100_000_000L;
            check("Put", Stage.DISK, 400);
        }

        assertThat(lines()).hasSize(11).last().asString().endsWith("omittedBefore=509");
        assertThat(registry.get("raftkv.slow.requests")
                        .tag("stage", "disk")
                        .counter()
                        .count())
                .isEqualTo(601);
    }

    /** Without those of the servers of other tests. */
    private List<String> lines() {
        return logged.lines().stream().filter(line -> line.contains("patient")).toList();
    }

    private void check(String method, Stage stage, long millis) {
        slow.check(
                new AuditedCall(new ClientIdentity(null, "patient", "", ""), method, null, null, "OK", ""),
                Map.of(stage, millis * 1_000_000));
    }
}
