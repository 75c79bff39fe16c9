package io.raftkv.jepsen.etcd;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.os.Poll;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks that a cluster of real processes recovers after everything is healed.
 *
 * @param limit for the agreement after the faults
 */
public record EtcdRecovery(EtcdServers servers, Duration limit) {

    /** Waits until newly started servers have a leader. Ends early if one of them ends by itself. */
    Verdict awaitFirstLeader() {
        if (Poll.until(() -> haveOneLeader() || !servers.table().crashes().isEmpty()) && haveOneLeader()) {
            return new Verdict.Valid("S" + servers.leaders().getFirst() + " leads");
        }
        var exits = servers.table().crashes();
        if (!exits.isEmpty()) {
            return new Verdict.Invalid(String.join("\n", exits));
        }
        var statuses = servers.statuses();
        String when = " within " + Poll.LIMIT.toSeconds() + " s after their first start: ";
        return new Verdict.Invalid(
                statuses.keySet().containsAll(servers.ids())
                        ? "the servers elected no leader" + when + statuses
                        : "the tester's client got no status from some servers" + when + servers.lastError());
    }

    /** Waits until all servers run, follow one leader and have applied the same log. Nobody may write meanwhile. */
    public Verdict awaitAgreement() {
        long begun = System.nanoTime();
        boolean agree = Poll.until(limit, () -> {
            servers.ids().forEach(servers::restart);
            return haveOneLeader() && haveAppliedTheSameLog(servers.statuses());
        });
        double seconds = (System.nanoTime() - begun) / 1e9;
        return agree
                ? new Verdict.Valid("%.1f s after the last fault was healed all members agreed".formatted(seconds))
                : new Verdict.Invalid(limit.toSeconds() + " s after the last fault was healed the members had not"
                        + " agreed on a leader and one log: " + servers.statuses());
    }

    /** Checks that every member completes a write, which changes nothing, and a read. */
    Verdict everyMemberServes() {
        for (long id : servers.ids()) {
            if (!Poll.until(() -> serves(servers.endpoint(id)))) {
                return new Verdict.Invalid("S" + id + " completed no write and read within " + Poll.LIMIT.toSeconds()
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
    public Verdict sameState() {
        var members = servers.ids().stream().collect(Collectors.toMap(Function.identity(), servers::endpoint));
        return StateComparison.of(members, Poll.LIMIT);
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
}
