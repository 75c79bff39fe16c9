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
    private final Renamings renamings;
    private List<Happened> opening = List.of();
    private @Nullable Violation violation;

    FirstFailure(Bounds bounds, RaftConfig.Elections elections, Renamings renamings) {
        this.bounds = bounds;
        this.elections = elections;
        this.renamings = renamings;
    }

    boolean exists() {
        return violation != null;
    }

    Optional<Violation> violation() {
        return Optional.ofNullable(violation);
    }

    /** All later ways begin after these events of the {@link Opening}. */
    void openedWith(List<Happened> events) {
        opening = events;
    }

    void failedToStart(Throwable failure) {
        keep(OWN_CHECK, ServerStates.describe(failure), List.of("a server starts"), "");
    }

    /** A {@link FairRun} has failed with these events. If it is only stuck, they would be hundreds of heartbeats. */
    void failedAfter(ClusterState state, Outage outage, List<Happened> events, Throwable failure) {
        if (failure instanceof GuaranteeBroken stuck && stuck.guarantee().equals(Cluster.PROGRESS)) {
            var lines = lines(state.way(List.of()));
            lines.add(outage.text());
            keep(stuck.guarantee(), stuck.what(), lines, "");
        } else {
            failed(state.way(events), failure);
        }
    }

    void failed(List<Happened> way, Throwable failure) {
        if (failure instanceof GuaranteeBroken broken) {
            failed(way, broken.guarantee(), broken.what());
        } else {
            failed(way, OWN_CHECK, ServerStates.describe(failure));
        }
    }

    void failed(List<Happened> way, String guarantee, String what) {
        var all = new ArrayList<>(opening);
        all.addAll(way);
        keep(guarantee, what, lines(way), ExplorerRun.of(bounds, elections, all));
    }

    private void keep(String guarantee, String what, List<String> lines, String explorerRun) {
        if (violation == null) {
            violation = new Violation(guarantee, renamings.inShort(what), lines, explorerRun);
        }
    }

    private List<String> lines(List<Happened> way) {
        var lines = new ArrayList<String>(opening.isEmpty() ? List.of() : List.of(Opening.text(bounds)));
        way.forEach(happened -> lines.add(renamings.inShort(happened.text())));
        return lines;
    }
}
