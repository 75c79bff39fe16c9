package io.raftkv.jepsen.process;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import io.raftkv.jepsen.checker.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks that a cluster of real processes recovers after everything is healed.
 *
 * @param servers of the cluster
 */
record ProcessRecovery(RealServers servers) {

    /**
     * The time within which the cluster must be available and all members must agree. The system property {@code
     * raftkv.jepsen.patience} sets another one, in seconds.
     */
    static final Duration LIMIT = Duration.ofSeconds(Long.getLong("raftkv.jepsen.patience", 60));

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

    /** Waits until newly started servers have a leader. Ends early if one of them ends by itself. */
    Verdict awaitFirstLeader() {
        if (await(() -> haveOneLeader() || !servers.unexpectedExits().isEmpty()) && haveOneLeader()) {
            return new Verdict.Valid("S" + servers.leaders().getFirst() + " leads");
        }
        var exits = servers.unexpectedExits();
        return new Verdict.Invalid(
                exits.isEmpty()
                        ? "the servers elected no leader within " + LIMIT.toSeconds() + " s after their first start: "
                                + servers.statuses()
                        : String.join("\n", exits));
    }

    /** Waits until all servers run, follow one leader and have applied the same log. Nobody may write meanwhile. */
    Verdict awaitAgreement() {
        long begun = System.nanoTime();
        boolean agree = await(() -> {
            servers.ids().forEach(servers::restart);
            return haveOneLeader() && haveAppliedTheSameLog(servers.statuses());
        });
        double seconds = (System.nanoTime() - begun) / 1e9;
        return agree
                ? new Verdict.Valid("%.1f s after the last fault was healed all members agreed".formatted(seconds))
                : new Verdict.Invalid(LIMIT.toSeconds() + " s after the last fault was healed the members had not"
                        + " agreed on a leader and one log: " + servers.statuses());
    }

    /** Checks that every member completes a write, which changes nothing, and a read. */
    Verdict everyMemberServes() {
        for (long id : servers.ids()) {
            if (!await(() -> serves(servers.endpoint(id)))) {
                return new Verdict.Invalid("S" + id + " completed no write and read within " + LIMIT.toSeconds()
                        + " s, with every server running");
            }
        }
        return new Verdict.Valid("every member completed a write and a read");
    }

    private static boolean serves(Endpoint member) {
        try (var client = new KvClient(KvClientConfig.of(List.of(member)))) {
            client.delete("nothing");
            client.get("nothing");
            return true;
        } catch (KvException refused) {
            return false;
        }
    }

    /** Whether all members have the same data. */
    Verdict sameState() {
        var members = servers.ids().stream().collect(Collectors.toMap(Function.identity(), servers::endpoint));
        return StateComparison.of(members, LIMIT);
    }

    private boolean haveOneLeader() {
        var statuses = servers.statuses();
        return statuses.keySet().containsAll(servers.ids())
                && statuses.values().stream()
                                .map(MemberStatus::leader)
                                .distinct()
                                .count()
                        == 1
                && statuses.values().stream().anyMatch(MemberStatus::isLeader);
    }

    private static boolean haveAppliedTheSameLog(Map<Long, MemberStatus> statuses) {
        return statuses.values().stream()
                        .flatMap(status -> List.of(status.raftIndex(), status.raftAppliedIndex()).stream())
                        .distinct()
                        .count()
                == 1;
    }

    /** Whether a condition holds within {@link #LIMIT}. */
    static boolean await(BooleanSupplier condition) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                return false;
            }
            pause(BETWEEN_LOOKS);
        }
        return true;
    }

    /**
     * Waits for this time at most.
     *
     * @throws HarnessException if the thread is interrupted
     */
    static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
        if (Thread.currentThread().isInterrupted()) {
            throw new HarnessException("interrupted");
        }
    }
}
