package io.raftkv.jepsen.explore;

import io.raftkv.jepsen.explore.LocalState.Transition;
import io.raftkv.raft.world.GuaranteeBroken;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/** Reports the transitions of servers to {@link SafetyInvariants}, once for each history. */
final class Histories {

    /**
     * What the servers must never contradict later.
     *
     * @param guarantees must not be changed; a successor has a copy
     * @param successors the histories after the transitions that have been checked
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record History(SafetyInvariants guarantees, long[] hashes, IdentityHashMap<Transition, History> successors) {}

    private final Fingerprints fingerprints;
    private final Map<Long, History> known = new HashMap<>();

    Histories(Fingerprints fingerprints) {
        this.fingerprints = fingerprints;
    }

    History of(SafetyInvariants guarantees) {
        long[] hashes = fingerprints.of(guarantees);
        return known.computeIfAbsent(hashes[0], _ -> new History(guarantees, hashes, new IdentityHashMap<>()));
    }

    /**
     * The history after a transition from the state {@code before}.
     *
     * @throws GuaranteeBroken if a guarantee does not hold
     */
    History after(History history, LocalState before, Transition transition) {
        if (!transition.makesHistory()) {
            return history;
        }
        History next = history.successors().get(transition);
        if (next == null) {
            var guarantees = history.guarantees().copy();
            guarantees.check(
                    before.seen(), transition.event(), transition.next().seen(), transition.grantedReads());
            next = of(guarantees);
            history.successors().put(transition, next);
        }
        return next;
    }
}
