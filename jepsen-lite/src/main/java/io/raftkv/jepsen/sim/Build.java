package io.raftkv.jepsen.sim;

import io.raftkv.jepsen.workload.Store;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;

/**
 * The build of the simulated server. {@link #CORRECT} is the released one. Other builds, each with one deliberate
 * bug, test the tester.
 */
public interface Build {

    /** The released build. */
    Build CORRECT = new Build() {};

    /** The configuration of a server, for each start. */
    default RaftNodeConfig configure(RaftNodeConfig usual) {
        return usual;
    }

    /** The limits of a server's store. */
    default StoreLimits storeLimits() {
        return StoreLimits.DEFAULTS;
    }

    /** The state machine of a server, for each start. */
    default StateMachine<KvResult> stateMachine(StateMachine<KvResult> usual, MvccStore store) {
        return usual;
    }

    /** The part of a server that handles client requests. */
    default Store frontEnd(Store usual, MvccStore store) {
        return usual;
    }
}
