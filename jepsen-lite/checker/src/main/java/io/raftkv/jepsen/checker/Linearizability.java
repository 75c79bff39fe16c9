package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.history.Operation;
import java.util.List;

/** The result of a search for an order of all operations. */
public sealed interface Linearizability {

    /** There is an order in which a store without concurrency could have executed the history. */
    record Linearizable() implements Linearizability {}

    /**
     * There is no such order.
     *
     * @param failingPrefix the number of events in the shortest prefix of the history that is not linearizable.
     *     Operations that complete after it count as unknown. If the limits end the search for the shortest prefix,
     *     this is the shortest one found
     * @param blocked the operation whose answer fits no order
     * @param concurrent other operations in progress at that moment
     * @param possibleStates possible states of the store before the answer
     * @param explanation of the violation, in several lines
     */
    record NotLinearizable(
            long failingPrefix,
            Operation blocked,
            List<Operation> concurrent,
            List<String> possibleStates,
            String explanation)
            implements Linearizability {

        /** Creates a violation whose explanation lists the other values. */
        public NotLinearizable(
                long failingPrefix, Operation blocked, List<Operation> concurrent, List<String> possibleStates) {
            this(
                    failingPrefix,
                    blocked,
                    concurrent,
                    possibleStates,
                    Explanations.of(failingPrefix, blocked, concurrent, possibleStates));
        }

        NotLinearizable within(long prefix) {
            return new NotLinearizable(prefix, blocked, concurrent, possibleStates);
        }
    }

    /**
     * The search reached no verdict.
     *
     * @param reason the limit that it reached
     */
    record Unknown(String reason) implements Linearizability {}
}
