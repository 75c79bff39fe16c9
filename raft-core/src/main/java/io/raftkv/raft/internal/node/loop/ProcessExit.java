package io.raftkv.raft.internal.node.loop;

import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.node.StoredStateMachine;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Breaks the deadlock that follows if a state machine calls {@code System.exit}: that call waits for the shutdown hooks, and a hook that
 * closes the node waits for the state machine. Leaving the node open is as safe as a crash.
 */
public final class ProcessExit {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessExit.class);

    private ProcessExit() {}

    /** Closes a node, but stops waiting for that if one of the library's calls of the application has ended the process. */
    public static void closeUnlessDeadlocked(Runnable close) {
        if (!isUnderWay()) {
            close.run();
            return;
        }
        var closed =
                CompletableFuture.runAsync(close, Thread.ofPlatform().daemon().name("raft-close")::start);
        while (!closed.handle((done, failure) -> true)
                .completeOnTimeout(false, 1, TimeUnit.SECONDS)
                .join()) {
            if (Thread.getAllStackTraces().values().stream().anyMatch(ProcessExit::exitsWithinNode)) {
                LOG.warn(
                        "code that a node has called is in System.exit, so the node is not closed, and its state is not saved;"
                                + " throw an exception there instead, and exit when RaftNode.failure() completes");
                return;
            }
        }
        try {
            closed.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** The JVM has no other way to ask. */
    private static boolean isUnderWay() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }

    private static boolean exitsWithinNode(StackTraceElement[] stack) {
        return calls(stack, Runtime.class, "exit")
                && (calls(stack, SystemLoop.class, "runOnce")
                        || calls(stack, StateRunner.class, "query")
                        || calls(stack, StoredStateMachine.class, "save"));
    }

    private static boolean calls(StackTraceElement[] stack, Class<?> type, String method) {
        return Stream.of(stack)
                .anyMatch(call -> call.getClassName().equals(type.getName())
                        && call.getMethodName().equals(method));
    }
}
