package io.raftkv.jepsen.etcd;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.run.internal.ClientProcess;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.Workload;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Performs the operations of one {@link ClientProcess} with etcd's API. For one thread. */
final class EtcdClient {

    /** How long a client waits for an answer. */
    static final long TIMEOUT_NANOS = 2_000_000_000L;

    private final int client;
    private final ClientProcess process;
    private final Workload workload;
    private final RandomGenerator random;

    /** One store for each server, in the order in which the workload numbers them. */
    private final List<Store> stores;

    private final List<String> names;

    /** The number of starts of each server. */
    private final IntUnaryOperator incarnation;

    private int usualServer;
    private int leftAtServer;

    EtcdClient(
            int client,
            ClientProcess process,
            Workload workload,
            RandomGenerator random,
            List<Store> stores,
            List<String> names,
            IntUnaryOperator incarnation) {
        this.client = client;
        this.process = process;
        this.workload = workload;
        this.random = random;
        this.stores = List.copyOf(stores);
        this.names = List.copyOf(names);
        this.incarnation = incarnation;
    }

    /** Performs the next operation of the workload. */
    void performNext() {
        Attempt next = nextOfWorkload();
        if (leftAtServer <= 0) {
            usualServer = chooseServer();
            leftAtServer = workload.operationsPerServer();
        }
        EventType outcome = attempt(next, usualServer);
        // A server that is down fails every operation, but a compare-and-swap may fail at any server.
        boolean stays = outcome == EventType.OK
                || (outcome == EventType.FAIL && next.function().equals("cas"));
        leftAtServer = stays ? leftAtServer - 1 : 0;
    }

    /** All clients share one workload, which allows only one thread at a time. */
    private Attempt nextOfWorkload() {
        synchronized (workload) {
            return workload.next(random, client);
        }
    }

    private int chooseServer() {
        synchronized (workload) {
            return workload.chooseServer(random, client, stores.size());
        }
    }

    /** Performs one operation and returns its outcome. */
    EventType attempt(Attempt attempt) {
        return attempt(attempt, chooseServer());
    }

    /** The same at the server with this index. */
    EventType attempt(Attempt attempt, int server) {
        int starts = incarnation.applyAsInt(server);
        process.connect(server, starts == 0 ? null : starts);
        process.invoke(attempt, names.get(server));
        return await(
                attempt, attempt.action().apply(stores.get(server)), () -> starts == incarnation.applyAsInt(server));
    }

    private EventType await(
            Attempt attempt, CompletableFuture<Attempt.Answer> answer, BooleanSupplier isSameIncarnation) {
        try {
            var value = answer.get(2 * TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
            // It is unknown whether the server answered before or after its restart, and a session ends with a
            // restart.
            return isSameIncarnation.getAsBoolean()
                    ? completed(attempt, value, null)
                    : completed(
                            attempt, null, new IllegalStateException("the server was restarted during the operation"));
        } catch (ExecutionException failed) {
            return completed(attempt, null, failed.getCause());
        } catch (TimeoutException | CancellationException silent) {
            return timedOut(attempt);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();

            return timedOut(attempt);
        }
    }

    private EventType completed(Attempt attempt, Attempt.@Nullable Answer answer, @Nullable Throwable failure) {
        var outcome = process.complete(answer, failure);
        ended(attempt, answer);
        return outcome;
    }

    private EventType timedOut(Attempt attempt) {
        var outcome = process.timeOut();
        ended(attempt, null);
        return outcome;
    }

    private void ended(Attempt attempt, Attempt.@Nullable Answer answer) {
        synchronized (workload) {
            workload.ended(client, attempt, answer);
        }
    }
}
