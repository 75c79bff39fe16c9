package io.raftkv.raft.exercise.stage;

import static io.raftkv.raft.exercise.stage.PaperRule.ELECTION_TIMER;
import static io.raftkv.raft.exercise.stage.PaperRule.EXACTLY_ONCE;
import static io.raftkv.raft.exercise.stage.PaperRule.HEARTBEATS;
import static io.raftkv.raft.exercise.stage.PaperRule.LEADER_IS_ELECTED;
import static io.raftkv.raft.exercise.stage.PaperRule.REPLICATION;
import static io.raftkv.raft.exercise.stage.PaperRule.SNAPSHOT;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Checks that something happens, by letting the cluster run without new faults. If it does not, says how far the servers get. */
final class Progress {

    private static final int WAIT_MILLIS = 10_000;
    private static final int MILLIS_PER_ENTRY = 300;
    private static final int RETRY_MILLIS = 1_000;
    private static final int STABLE_MILLIS = 1_500;
    private static final int REPEAT_MILLIS = 100;

    private final Cluster cluster;
    private final Network network;

    Progress(Cluster cluster, Network network) {
        this.cluster = cluster;
        this.network = network;
    }

    /** Nothing is expected without a connected majority. */
    void expect(String move) {
        if (cluster.majority().isEmpty()) {
            return;
        }
        switch (move) {
            case "expect-leader" -> leader();
            case "expect-stable" -> expectStableLeader();
            case "expect-logs" -> expectLogs();
            case "expect-write" -> expectAnswer(() -> cluster.clients.create("write", 3));
            case "expect-reads" -> {
                expectAnswer(() -> cluster.clients.create("read", 1));
                expectAnswer(() -> cluster.clients.create("read", 2));
            }
            case "expect-commit" ->
                List.of("expect-write", "expect-reads", "expect-logs").forEach(this::expect);
            case "expect-answers" -> cluster.clients.latest().forEach(request -> expectAnswer(() -> request));
            case "expect-snapshots" -> expectSnapshots();
            default -> throw new IllegalArgumentException("unknown move " + move);
        }
    }

    private long limit() {
        return WAIT_MILLIS
                + (long) MILLIS_PER_ENTRY
                        * cluster.servers.stream()
                                .mapToInt(server -> server.log.lastIndex())
                                .max()
                                .orElse(0);
    }

    private Server leader() {
        Server newest = newest();
        int term = newest.term;
        var winners = new LinkedHashSet<Server>();
        if (network.run(limit(), () -> {
            cluster.majority().stream()
                    .filter(server -> cluster.hasWon(server) && !server.leads())
                    .forEach(winners::add);
            return cluster.leader().isPresent();
        })) {
            return cluster.leader().orElseThrow();
        } else if (!winners.isEmpty()) {
            throw LEADER_IS_ELECTED.brokenBy(
                    winners.getLast(), "received the votes of a majority, its own included, but sent no AppendEntries");
        } else if (newest().term <= term + 1) {
            throw ELECTION_TIMER.brokenBy(
                    newest,
                    "has had no leader for %d s, but sends no RequestVote for a new term%s",
                    limit() / 1000,
                    withoutTimer(newest));
        }
        boolean isSplit = cluster.majority().stream().allMatch(server -> server.electionTerm == server.term);
        throw LEADER_IS_ELECTED.brokenBy(
                newest(),
                "and its peers elected nobody in %d s and %d terms: %s",
                limit() / 1000,
                newest().term - term,
                isSplit
                        ? "they all become candidates at the same time"
                        : "no candidate receives enough votes in a RequestVoteReply");
    }

    private Server newest() {
        return Collections.max(cluster.majority(), Comparator.comparingInt(server -> server.term));
    }

    private String withoutTimer(Server server) {
        if (server.nextTimer < 0) {
            return "; it has no timer set in the node library";
        }
        long seconds = (server.nextTimer - cluster.now) / 1000;
        return seconds > WAIT_MILLIS / 1000
                ? "; its timer is due in " + seconds + " s, and delays are in milliseconds"
                : "";
    }

    /** Late timers and messages may still depose the first leaders. */
    private void expectStableLeader() {
        long end = cluster.now + limit();
        while (true) {
            Server leader = leader();
            int term = leader.term;
            if (!network.run(STABLE_MILLIS, () -> newest().term > term)) {
                return;
            } else if (cluster.now > end) {
                throw newest().equals(leader)
                        ? ELECTION_TIMER.brokenBy(
                                leader, "started an election while it led term %d, although nothing had failed", term)
                        : HEARTBEATS.brokenBy(
                                leader,
                                "lost term %d although nothing had failed: %s started an election %d ms after it %s",
                                term,
                                newest(),
                                cluster.now - newest().timerResetAt,
                                newest().timerResetCause);
            }
        }
    }

    /** A server that does not lead must campaign, although a request of {@code sender} keeps arriving and is refused. */
    void expectElection(Server server, Server sender) {
        if (!server.isUp || cluster.hasWon(server)) {
            return;
        }
        Optional<Packet> refused = network.history(Network.link(sender, server)).reversed().stream()
                .filter(packet -> packet.isRequest() && sender.reaches(server))
                .filter(packet -> packet.term() < server.term
                        || (packet.term() == server.term
                                && !packet.isFromLeader()
                                && !server.votesCast
                                        .getOrDefault(server.term, sender.name)
                                        .equals(sender.name)))
                .findFirst();
        for (int waited = 0; waited < 2 * Network.TIMEOUT_MILLIS; waited += REPEAT_MILLIS) {
            long end = cluster.now + REPEAT_MILLIS;
            while (Network.hasTimer(server, end)) {
                if (!cluster.fire(server).isEmpty()) {
                    return;
                }
            }
            cluster.now = end;
            refused.ifPresent(cluster::deliver);
        }
        throw ELECTION_TIMER.brokenBy(
                server,
                "started no election in %d s without a leader%s%s",
                2 * Network.TIMEOUT_MILLIS / 1000,
                refused.map(packet -> ", while it kept refusing " + packet.type() + " of term " + packet.term()
                                + " from " + sender)
                        .orElse(""),
                withoutTimer(server));
    }

    private void expectAnswer(Supplier<Clients.Request> next) {
        long limit = limit();
        long end = cluster.now + limit;
        while (true) {
            Server leader = leader();
            Clients.Request request = next.get();
            int answers = request.answers;
            network.send(cluster.ask(leader, request));
            if (network.run(RETRY_MILLIS, () -> request.answers > answers)) {
                return;
            } else if (cluster.now > end) {
                expectStableLeader();
                expectLogs();
                boolean isSaved = leader.log.entries().stream()
                        .anyMatch(entry -> cluster.clients.in(entry).contains(request));
                throw (answers > 0 ? EXACTLY_ONCE : REPLICATION)
                        .brokenBy(
                                leader,
                                "leads a majority, but gave no result in %d s; %s %s",
                                limit / 1000,
                                request,
                                answers > 0
                                        ? "was repeated, and needs its answer again"
                                        : !isSaved
                                                ? "is not in its saved log"
                                                : "is stored on a majority, and its leaderCommit is " + leader.announced
                                                        + " with " + leader.log.lastIndex() + " entries");
            }
        }
    }

    private void expectLogs() {
        if (!network.run(
                limit(),
                () -> cluster.leader()
                        .filter(leader -> behind(leader).isEmpty())
                        .isPresent())) {
            Server leader = leader();
            behind(leader).ifPresent(follower -> {
                int index = follower.log.commonWith(leader.log) + 1;
                throw REPLICATION.brokenBy(
                        leader,
                        "has not brought %s up to date in %d s: the follower still lacks %s%s",
                        follower,
                        limit() / 1000,
                        leader.log.describe(index),
                        index <= leader.snapshotIndex ? ", which is in the leader's snapshot" : "");
            });
        }
    }

    private Optional<Server> behind(Server leader) {
        return cluster.majority().stream()
                .filter(server -> server.log.commonWith(leader.log) < leader.log.lastIndex())
                .findFirst();
    }

    private void expectSnapshots() {
        expectAnswer(() -> cluster.clients.create("write", 3)); // commits all entries before it
        int maxLog = cluster.script.stage().maxLog();
        Supplier<Optional<Server>> tooLong = () -> cluster.majority().stream()
                .filter(server -> server.log.lastIndex() - server.snapshotIndex > 2 * maxLog)
                .findFirst();
        if (!network.run(limit(), () -> tooLong.get().isEmpty())) {
            Server server = tooLong.get().orElseThrow();
            throw SNAPSHOT.brokenBy(
                    server,
                    "keeps %d committed entries in its saved log, although a snapshot is due at %d",
                    server.log.lastIndex() - server.snapshotIndex,
                    maxLog);
        }
    }
}
