package io.raftkv.raft.scenario.check;

import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/** Runs in a program with a changed core. Gives the first failure of so many runs with its script, or else the quorums. */
public final class CheckInside implements IntFunction<String> {

    @Override
    public String apply(int runs) {
        try {
            return CoreCheck.firstFailure(1, runs, _ -> {})
                    .map(failure -> "fails: " + failure.thrown() + "\n" + failure.script())
                    .orElseGet(() -> CoreCheck.quorums(5));
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }
}
