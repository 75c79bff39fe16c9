package io.raftkv.raft.internal.node.status;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.ServerState;
import io.raftkv.raft.node.StepObserver;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Steps the core, and reports each step to a {@link StepObserver} if there is one. Without an observer, nothing is
 * recorded.
 */
public final class ObservedCore {

    private final Raft raft;
    private final StepObserver observer;
    private final boolean observed;
    private Effects effects = new Effects();

    public ObservedCore(Raft raft, StepObserver observer, long now) {
        this.raft = raft;
        this.observer = observer;
        this.observed = !observer.equals(StepObserver.NONE);
        if (observed) {
            observer.started(StepObserver.Start.of(raft, now));
        }
    }

    public void step(long now, Input input) {
        if (observed) {
            observe(now, input, ofStep -> raft.step(now, input, ofStep));
        } else {
            raft.step(now, input, effects);
        }
    }

    public void replicate(long now) {
        if (observed) {
            observe(now, null, ofStep -> raft.replicate(now, ofStep));
        } else {
            raft.replicate(now, effects);
        }
    }

    /** Runs a step and reports it, unless it has neither an input nor effects. */
    private void observe(long now, @Nullable Input input, Consumer<Effects> step) {
        var ofStep = Effects.followed();
        var before = ServerState.of(raft);
        step.accept(ofStep);
        if (input != null || !ofStep.isEmpty()) {
            observer.stepped(
                    new StepObserver.Step(raft.self(), now, input, ofStep, before, ServerState.of(raft)),
                    raft.progress());
            if (observer.wantsState()) {
                observer.started(StepObserver.Start.of(raft, now));
            }
        }
        effects.add(ofStep);
    }

    /** All effects of the steps since the last call. */
    public Effects takeEffects() {
        Effects taken = effects;
        effects = new Effects();
        return taken;
    }
}
