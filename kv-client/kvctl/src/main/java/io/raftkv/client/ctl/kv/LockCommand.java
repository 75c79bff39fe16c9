package io.raftkv.client.ctl.kv;

import io.raftkv.client.Get;
import io.raftkv.client.HeldLock;
import io.raftkv.client.KvClient;
import io.raftkv.client.Txn;
import io.raftkv.client.ctl.command.AtExit;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.format.OutputFormat;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl lock}. */
@Command(
        name = "lock",
        description = {
            "Waits for a lock and holds it, either until this command is ended or while a program runs.",
            "",
            "The program finds the key of the lock in ETCD_LOCK_KEY, and in ETCD_LOCK_REV a number that is higher for"
                    + " each later holder. kvctl then exits with the program's status.",
            "",
            "If the lock is lost, or its lease is about to expire, kvctl stops the program and the processes that it"
                    + " has started, with SIGTERM and then SIGKILL, and exits with status 1."
        })
public final class LockCommand extends Subcommand implements Callable<Integer> {
    private static final long MIN_STOP_MILLIS = 200;
    private static final long MAX_STOP_MILLIS = 5_000;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "How long the lock stays taken if this command dies. Default: 10")
    private long ttl;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments. Write -- before it if there are flags among them.")
    private List<String> command = List.of();

    @Override
    public Integer call() throws InterruptedException {
        try (var client = kvctl().connect();
                var lock = client.lock(kvctl().text(name, spec.commandLine()), Duration.ofSeconds(ttl))) {
            if (!command.isEmpty()) {
                return run(client, lock);
            }
            kvctl().format(WriteOut.SIMPLE).get(client.get(Get.of(lock.key())), OutputFormat.Shown.PAIRS);
            kvctl().out().flush();
            return LostException.awaitLoss(lock, "the lock " + name + " was lost");
        }
    }

    private int run(KvClient client, HeldLock lock) throws InterruptedException {
        // A signal ends this process only after the program, which relies on the lock. This thread keeps supervising.
        var done = new CompletableFuture<Void>();
        var atExit = new AtExit(done::join);
        try (lock) {
            awaitEnoughTime(lock);
            var processes = new ProcessTree(
                    Map.of("ETCD_LOCK_KEY", lock.key().toStringUtf8(), "ETCD_LOCK_REV", Long.toString(lock.token())),
                    environment -> new TrailingCommand(spec, command).start(environment, kvctl().words()));
            return supervise(client, lock, processes);
        } finally {
            done.complete(null);
            atExit.cancel();
        }
    }

    /** If the lease is about to expire, waits for its renewal, so that the program is not started only to be stopped. */
    private void awaitEnoughTime(HeldLock lock) throws InterruptedException {
        while (lock.remaining().compareTo(stopTime()) <= 0) {
            if (lock.isLost()) {
                throw new LostException("the lock " + name + " was lost, because " + lock.lossReason()
                        + "; the program was not started");
            }
            await(lock.lost(), stopTime().dividedBy(10));
        }
    }

    private int supervise(KvClient client, HeldLock lock, ProcessTree processes) throws InterruptedException {
        var program = processes.program();
        var change = CompletableFuture.anyOf(program.onExit(), lock.lost());
        while (program.isAlive() && lock.remaining().compareTo(stopTime()) > 0) {
            await(change, lock.remaining().minus(stopTime()));
        }
        boolean hasExited = !program.isAlive();
        var reason =
                hasExited ? confirm(client, lock) : Objects.requireNonNullElse(lock.lossReason(), lock.expiryReason());
        if (reason == null) {
            return program.exitValue();
        }
        String outcome;
        if (!processes.stop(stopTime().multipliedBy(3).dividedBy(4))) {
            outcome = "the program or one of its processes could not be stopped, and still runs without the lock";
        } else if (hasExited) {
            outcome = "the program exited with status " + program.exitValue() + ", but may have run without the lock";
        } else {
            outcome = "the program was stopped";
        }
        // Not an exception, because after a signal the process ends before the exception would be printed.
        err().println("kvctl lock: the lock " + name + " was lost, because " + reason + "; " + outcome);
        // Releasing an expired lease sends no request, which would wait for the unreachable cluster.
        await(lock.lost(), stopTime());
        return 1;
    }

    /**
     * Returns why the lock was lost before the program exited, or null if it was not. The news of a deleted key may
     * still be on its way, so this asks the cluster. Without an answer, the lease decides.
     */
    private static @Nullable String confirm(KvClient client, HeldLock lock) throws InterruptedException {
        var known = lock.lossReason();
        if (known != null) {
            return known;
        }
        var isDeleted = client.txnAsync(Txn.when(lock.held()).then()).thenApply(result -> !result.succeeded());
        await(isDeleted, lock.remaining().dividedBy(2));
        return isDeleted.exceptionally(unreachable -> false).getNow(false)
                ? "its key or its lease was deleted"
                : lock.lossReason();
    }

    /** How long before the end of the lease the program is asked to stop, so that it is gone before the next holder. */
    private Duration stopTime() {
        return Duration.ofMillis(Math.clamp(TimeUnit.SECONDS.toMillis(ttl) / 5, MIN_STOP_MILLIS, MAX_STOP_MILLIS));
    }

    private static void await(CompletableFuture<?> event, Duration limit) throws InterruptedException {
        try {
            event.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException notInTime) {
            // The caller looks at the state.
        }
    }
}
