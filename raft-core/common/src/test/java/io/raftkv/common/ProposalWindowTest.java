package io.raftkv.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProposalWindowTest {

    private static final int LARGE = ProposalWindow.LARGE_BYTES;

    private final ProposalWindow window =
            new ProposalWindow(2 * LARGE, Runnable::run, failure -> new IllegalStateException("too many requests"));
    private final List<CompletableFuture<String>> proposed = new ArrayList<>();

    private CompletableFuture<String> propose(int bytes) {
        return window.propose(bytes, () -> {
            proposed.add(new CompletableFuture<>());
            return proposed.getLast();
        });
    }

    @Test
    void largeProposalWaitsForRoomAndASmallOneDoesNot() {
        var first = propose(3 * LARGE);
        var second = propose(LARGE);
        var small = propose(ProposalWindow.MEDIUM_BYTES - 1);
        assertThat(proposed).hasSize(2);
        proposed.getLast().complete("small");

        proposed.getFirst().complete("first");
        proposed.getLast().complete("second");

        assertThat(List.of(first.join(), second.join(), small.join())).containsExactly("first", "second", "small");
    }

    @Test
    void proposalsOfMediumSizeWaitOnlyForEachOther() {
        var _ = propose(3 * LARGE);
        var _ = propose(LARGE);

        var medium = propose(LARGE / 2);
        var next = propose(LARGE / 2);
        assertThat(proposed).hasSize(2);
        proposed.getFirst().completeExceptionally(new IllegalStateException("the outcome is unknown"));
        proposed.getLast().complete("medium");
        proposed.getLast().complete("next");

        assertThat(List.of(medium.join(), next.join())).containsExactly("medium", "next");
    }

    @Test
    void proposalsBehindAFailedOneAreRefusedWithoutBeingMade() {
        var _ = propose(2 * LARGE);
        var behind = propose(LARGE);

        proposed.getFirst().completeExceptionally(new IllegalStateException("the outcome is unknown"));

        assertThat(proposed).hasSize(1);
        assertThatThrownBy(behind::join).hasMessageContaining("too many requests");
        var _ = propose(2 * LARGE);
        assertThat(proposed).hasSize(2);
    }
}
