package io.raftkv.jepsen.workload;

import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.Limits;
import io.raftkv.jepsen.checker.LinearizabilityChecker;
import io.raftkv.jepsen.model.Model;
import java.util.random.RandomGenerator;

/**
 * The commands that clients of your own state machine propose, and a model of its answers.
 *
 * @param <R> the answer of the state machine
 */
public interface Commands<R> extends Generator<Command<R>> {

    /** The next command of a client. */
    @Override
    Command<R> next(RandomGenerator random, int client);

    /** The effect of the commands if they run one after the other. */
    Model<?> model();

    /** Checks that the history is linearizable by the {@link #model}. */
    @Override
    default Checker checker() {
        return new LinearizabilityChecker(model(), Limits.usual());
    }
}
