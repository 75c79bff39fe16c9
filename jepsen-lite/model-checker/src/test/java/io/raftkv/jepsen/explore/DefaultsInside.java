package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.GuaranteeBroken;
import io.raftkv.raft.world.Run;
import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Runs the default searches on the core of this class's loader. Given the name of the {@link Elections}, it answers with
 * what the first violation's run breaks in the explorer, or with nothing if there is no violation.
 */
public final class DefaultsInside implements UnaryOperator<String> {

    @Override
    public String apply(String name) {
        var elections = Elections.valueOf(name);
        for (Search search : Search.DEFAULTS) {
            var found = new StateSpace(search.bounds(), elections)
                    .lookingAhead()
                    .search(progress -> progress.steps() < search.events());
            if (found.isPresent()) {
                String run = found.get().explorerRun();
                return run.isEmpty()
                        ? found.get().guarantee() + ", without a run"
                        : repeat(run, new Run(search.bounds().founders(), elections, step -> {}));
            }
        }
        return "";
    }

    private static String repeat(String actions, Run run) {
        try {
            Arrays.stream(actions.split("\\.")).skip(1).map(Action::parse).forEach(run::act);
        } catch (IllegalStateException broken) {
            return GuaranteeBroken.nameOf(broken);
        } catch (ArithmeticException injected) {
            return "an exception";
        }
        throw new AssertionError("this run breaks nothing: " + actions);
    }
}
