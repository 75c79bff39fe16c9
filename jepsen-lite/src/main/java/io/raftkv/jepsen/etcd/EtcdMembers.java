package io.raftkv.jepsen.etcd;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.MemberStatus;
import io.raftkv.common.ProgressDeadline;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.os.Poll;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Asks the members of a cluster of real processes whether they agree and serve.
 */
public record EtcdMembers(EtcdServers servers) {

    /** Waits until newly started servers have a leader. A violation if one of them ends by itself, and unknown if they take too long. */
    Verdict awaitFirstLeader(Consumer<String> progress) {
        long begun = System.nanoTime();
        // The verdict rests on the statuses that ended the wait. On a busy machine, a second request may time out.
        var statuses = new TreeMap<Long, MemberStatus>();
        Poll.untilPasses(
                Poll.LIMIT,
                servers.table()::isBusy,
                () -> {
                    statuses.clear();
                    statuses.putAll(servers.statuses());
                    return haveOneLeader(statuses) || !servers.table().crashes().isEmpty()
                            ? ""
                            : describe(servers.ids(), statuses);
                },
                progress);
        String when = Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s after their first start";
        if (haveOneLeader(statuses)) {
            return new Verdict.Valid("the servers are ready " + when);
        }
        var exits = servers.table().crashes();
        if (!exits.isEmpty()) {
            return new Verdict.Invalid(String.join("\n", exits));
        }
        return new Verdict.Unknown((statuses.keySet().containsAll(servers.ids())
                        ? "the servers elected no leader within " + when + ": " + describe(servers.ids(), statuses)
                        : "the tester's client got no status from some servers within " + when + ": "
                                + servers.lastError())
                + ProgressDeadline.ADVICE);
    }

    /** Lets each server load the code for a write and a read, which on a busy machine takes longer than a client waits. */
    void warmUp() {
        for (long id : servers.ids()) {
            var _ = refusalOf(id);
        }
    }

    /** Waits until there is no {@link #disagreement}; returns the last one. */
    public String awaitAgreement() {
        return Poll.untilPasses(Poll.LIMIT, servers.table()::isBusy, this::disagreement, line -> {});
    }

    /** Starts all servers. Empty if they follow one leader and have applied the same log. Nobody may write meanwhile. */
    String disagreement() {
        servers.ids().forEach(servers::restart);
        var statuses = servers.statuses();
        return haveOneLeader(statuses) && haveAppliedTheSameLog(statuses)
                ? ""
                : "the members had not agreed on a leader and one log: " + describe(servers.ids(), statuses);
    }

    /** Why a member does not complete a write, which changes nothing, and a read; empty if it does. */
    String refusalOf(long id) {
        try (var client = new KvClient(KvClientConfig.of(List.of(servers.endpoint(id))))) {
            client.delete("nothing");
            client.get("nothing");
            return "";
        } catch (KvException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    /** Whether all members have the same data. */
    public Verdict sameState() {
        var members = servers.ids().stream().collect(Collectors.toMap(Function.identity(), servers::endpoint));
        return StateComparison.of(members, Poll.LIMIT);
    }

    /** One line with the leader, the term and the progress that each server has reported. */
    static String describe(List<Long> ids, Map<Long, MemberStatus> statuses) {
        var parts = new StringJoiner("; ");
        for (long id : ids) {
            MemberStatus status = statuses.get(id);
            parts.add(
                    status == null
                            ? "S" + id + " does not answer"
                            : "S" + id
                                    + (status.isLeader() ? " leads" : " follows " + nameOf(status.leader(), statuses))
                                    + " in term " + status.raftTerm() + ", and has applied " + status.raftAppliedIndex()
                                    + " of " + status.raftIndex() + " entries");
        }
        return parts.toString();
    }

    private static String nameOf(long memberId, Map<Long, MemberStatus> statuses) {
        return statuses.entrySet().stream()
                .filter(server -> server.getValue().header().memberId() == memberId)
                .map(server -> "S" + server.getKey())
                .findFirst()
                .orElse(memberId == 0 ? "no leader" : "member " + Long.toHexString(memberId));
    }

    private boolean haveOneLeader(Map<Long, MemberStatus> statuses) {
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
