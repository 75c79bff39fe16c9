package io.raftkv.raft.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BacklogTest {
    private static final int MIB = 1 << 20;

    @Test
    void requestBeyondTheLimitIsRefusedUntilAnotherHasEnded() {
        var backlog = new Backlog(3 * MIB, () -> true);
        var first = new CompletableFuture<String>();
        assertThat(backlog.admit(MIB, () -> first)).isNotDone();
        assertThat(admit(backlog, MIB)).isNotDone();

        assertThat(admit(backlog, MIB).exceptionNow()).hasMessageContaining("requests of 2 MiB");
        first.complete("done");
        assertThat(admit(backlog, MIB)).isNotDone();
    }

    @Test
    void oneRequestOfAnySizeFits() {
        assertThat(admit(new Backlog(1, () -> false), 100 * MIB)).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void limitIsLowerWithoutALeader(boolean hasLeader) {
        var backlog = new Backlog(100 * MIB, () -> hasLeader);
        assertThat(admit(backlog, MIB)).isNotDone();
        assertThat(admit(backlog, MIB)).isNotDone();

        assertThat(admit(backlog, 32 * MIB).isCompletedExceptionally()).isEqualTo(!hasLeader);
    }

    private static CompletableFuture<String> admit(Backlog backlog, int bytes) {
        return backlog.admit(bytes, CompletableFuture::new);
    }
}
