package io.raftkv.jepsen.explore;

import io.raftkv.jepsen.explore.StateSpace.Violation;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.world.GuaranteeBroken;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the first failure of a search, and puts the way there into words. */
final class FirstFailure {

    static final String OWN_CHECK = "A server's own check";

    private final Bounds bounds;
    private final RaftConfig.Elections elections;
    private final Symmetry symmetry;
    private List<TraceStep> opening = List.of();
    private @Nullable Violation violation;

    FirstFailure(Bounds bounds, RaftConfig.Elections elections, Symmetry symmetry) {
        this.bounds = bounds;
        this.elections = elections;
        this.symmetry = symmetry;
    }

    boolean exists() {
        return violation != null;
    }

    Optional<Violation> violation() {
        return Optional.ofNullable(violation);
    }

    /** All later ways begin after these events of the {@link InitialEvents}. */
    void openedWith(List<TraceStep> events) {
        opening = events;
    }

    void failedToStart(Throwable failure) {
        keep(OWN_CHECK, LocalStates.describe(failure), List.of("a server starts"), "");
    }

    /** A {@link FairRun} has failed with these events. If it is only stuck, they would be hundreds of heartbeats. */
    void failedAfter(GlobalState state, Outage outage, List<TraceStep> events, Throwable failure) {
        if (failure instanceof GuaranteeBroken stuck && stuck.guarantee().equals(OrderedCluster.PROGRESS)) {
            var lines = lines(state.way(List.of()));
            lines.add(outage.text());
            keep(stuck.guarantee(), stuck.what(), lines, "");
        } else {
            failed(state.way(events), failure);
        }
    }

    void failed(List<TraceStep> way, Throwable failure) {
        if (failure instanceof GuaranteeBroken broken) {
            failed(way, broken.guarantee(), broken.what());
        } else {
            failed(way, OWN_CHECK, LocalStates.describe(failure));
        }
    }

    void failed(List<TraceStep> way, String guarantee, String what) {
        var all = new ArrayList<>(opening);
        all.addAll(way);
        keep(guarantee, what, lines(way), ExplorerRun.of(bounds, elections, all));
    }

    private void keep(String guarantee, String what, List<String> lines, String explorerRun) {
        if (violation == null) {
            violation = new Violation(guarantee, symmetry.inShort(what), lines, explorerRun);
        }
    }

    private List<String> lines(List<TraceStep> way) {
        var lines = new ArrayList<String>(opening.isEmpty() ? List.of() : List.of(InitialEvents.text(bounds)));
        way.forEach(happened -> lines.add(symmetry.inShort(happened.text())));
        return lines;
    }
}
