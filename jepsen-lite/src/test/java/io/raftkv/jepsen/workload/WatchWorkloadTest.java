package io.raftkv.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchWorkloadTest {

    @Test
    void progressBeforeAWatchIsConfirmedSaysNothingAboutIt() {
        var created = WatchResponse.newBuilder().setCreated(true).build();

        assertThat(WatchWorkload.plain(List.of(progress(9), created, progress(4))))
                .containsExactly(List.of("progress", 4L));
    }

    /** The wait would count against the server, as one for its answer. */
    @Test
    void slowClientOfTheLibraryDoesNotPauseBeyondTheEndOfItsWatch() {
        var spec = new TestSpec("watch", "none", 3, 12, 200, Duration.ofSeconds(10), 1);

        var watches = SimulatedWorld.run(spec).history().operations().stream()
                .filter(operation -> operation.invocation().function().equals("watch")
                        && operation.invocation().process() % 3 == 2)
                .filter(operation ->
                        operation.completion() != null && operation.invocation().timeNanos() > 5_000_000_000L);

        assertThat(watches)
                .isNotEmpty()
                .allSatisfy(
                        watch -> assertThat(Duration.ofNanos(watch.completion().timeNanos()
                                        - watch.invocation().timeNanos()))
                                .isLessThan(Duration.ofMillis(1_600)));
    }

    private static WatchResponse progress(long revision) {
        return WatchResponse.newBuilder()
                .setWatchId(-1)
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .build();
    }
}
