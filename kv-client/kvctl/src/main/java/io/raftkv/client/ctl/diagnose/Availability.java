package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.Member;
import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds out whether all members run, reach each other and keep their leader. */
record Availability(ClusterFacts facts, Consumer<Finding> findings) {
    /** The remedy for a member or a replica that is behind. */
    static final String CATCH_UP =
            "if the number does not fall, look for a full or slow disk, or a slow network; its log or"
                    + " the leader's says if a snapshot does not fit on the disk";

    private static final String READ_LOG =
            "on its machine, 'journalctl -u raft-kv | kvctl diagnose --log=-' shows why it does not run";

    /** A part of the error of a member that has a leader, but lacks its entries. */
    private static final String LAGS = "waiting for the applied index took too long";

    private static final String LET_CATCH_UP =
            "it lacks entries of the leader, so look for a full or slow disk, or a slow network";

    private static final String FREE_CONNECTIONS = ClientLoad.FEWER_CONNECTIONS
            + ". Its log then says 'too many connections'; if not, a proxy at this address cannot reach the server";

    private static final String REFUSED_STREAMS = "raft_transport_refused_streams_total";

    /** Why a member refuses another server, by the label of the metric. */
    private static final Map<String, String> REFUSALS = Map.of(
            "other_cluster", "belongs to another cluster",
            "other_server", "expects another member at this address",
            "other_version", "uses another version of the protocol",
            "lost_data", "has lost its data",
            "tls", "fails in the TLS handshake");

    /** A rolling restart of five members causes no more. */
    private static final int USUAL_LEADER_CHANGES = 5;

    private static final int USUAL_LEADER_CHANGES_PER_HOUR = 3;

    /** A recovery raises the revision above this. No cluster gets there by writing. */
    private static final long RAISED_REVISION = 1_000_000_000_000L;

    void check() {
        if (facts.servers().isEmpty()) {
            nobodyAnswers();
            return;
        }
        var successor = facts.strangers().stream()
                .filter(stranger -> facts.members().stream()
                        .anyMatch(member -> ClusterFacts.advertises(member, stranger.endpoint())))
                .filter(stranger -> facts.servers().stream().allMatch(server -> wasRecoveredLater(stranger, server)))
                .findFirst();
        if (successor.isPresent()) {
            replacedBy(successor.get()); // any other advice would repair the obsolete cluster
            return;
        }
        var missing = facts.members().stream()
                .filter(member -> facts.servers().stream().noneMatch(server -> server.id() == member.id()))
                .toList();
        checkLeader(missing);
        missing.stream()
                .filter(member -> facts.strangers().stream()
                        .noneMatch(stranger -> ClusterFacts.isAt(member, stranger.endpoint())))
                .forEach(this::down);
        facts.strangers().forEach(this::stranger);
        for (var silence : facts.silent()) {
            if (missing.stream().noneMatch(member -> ClusterFacts.advertises(member, silence.endpoint()))) {
                report(
                        Problem.MEMBER_DOWN,
                        "endpoint " + silence.endpoint() + " does not answer: " + silence.reason(),
                        silence.reason().equals(ClusterFacts.Silence.FULL)
                                ? FREE_CONNECTIONS
                                : "start its server, or remove it from the endpoints of all clients");
            }
        }
        facts.servers().forEach(this::checkMetrics);
        facts.servers().forEach(this::checkRefusals);
        facts.servers().forEach(this::checkProgress);
        facts.members().forEach(this::checkLostEntries);
        checkLeaderChanges();
    }

    /** Reports a second bootstrap of the cluster, and returns whether there is one. */
    boolean checkBootstraps() {
        boolean areTwo = facts.servers().stream()
                .anyMatch(server ->
                        server.recent().where("reason", "other_bootstrap").value(REFUSED_STREAMS) > 0);
        if (areTwo) {
            report(
                    Problem.OTHER_CLUSTER,
                    "there are two clusters with the same ids and different data, whose servers refuse each other: servers that"
                            + " had lost their data, or were restored again, have formed the cluster a second time",
                    "before you change anything, find out which side has the original data; it may be the smaller one. See"
                            + " kv-server/docs/split-brain.md");
        }
        return areTwo;
    }

    private void nobodyAnswers() {
        var reasons = facts.silent().stream()
                .map(ClusterFacts.Silence::reason)
                .distinct()
                .collect(Collectors.joining("; "));
        var running = facts.silent().stream()
                .map(silence -> silence.metrics().value("etcd_server_has_leader"))
                .filter(hasLeader -> !hasLeader.isNaN())
                .toList();
        var waiting = facts.silent().stream()
                .filter(silence -> silence.reason().startsWith(ClusterFacts.Silence.WAITING))
                .toList();
        if (running.isEmpty() && !waiting.isEmpty()) {
            waiting.forEach(silence -> report(
                    Problem.NO_ANSWER,
                    "the server at " + silence.endpoint() + " runs, but is " + silence.reason(),
                    "if the cluster is new or restored, start all its members. Otherwise first check that their volumes are"
                            + " mounted, because servers without data can form a new, empty cluster"));
        } else if (running.isEmpty() && reasons.contains(ClusterFacts.Silence.FULL)) {
            facts.silent()
                    .forEach(silence -> report(
                            Problem.NO_ANSWER,
                            "endpoint " + silence.endpoint() + " does not answer: " + silence.reason(),
                            silence.reason().equals(ClusterFacts.Silence.FULL) ? FREE_CONNECTIONS : READ_LOG));
        } else if (running.isEmpty()) {
            report(
                    Problem.NO_ANSWER,
                    "no server answers: " + reasons,
                    "check --endpoints, and --cacert, --cert and --key if the servers use TLS. If a server is down, "
                            + READ_LOG + "; for a local cluster, see 'kv-server/bin/cluster status'");
        } else if (running.stream().allMatch(hasLeader -> hasLeader == 0)) {
            report(
                    Problem.NO_MAJORITY,
                    "the servers that run have no leader, and do not report their status: " + reasons,
                    "start the members that are down. A login with a password needs a majority; to learn more, use a"
                            + " client certificate. If a majority has lost its data, see kv-server/docs/recovery.md");
        } else {
            report(
                    Problem.NO_ANSWER,
                    "the servers run, but do not report their status: " + reasons,
                    reasons.contains("authentication failed")
                            ? "give --user a user of the keyspace default with its password, even with --keyspace"
                            : "check that --endpoints has client URLs, not those for metrics or for one keyspace. If the keyspace default requires users,"
                                    + " log in with --user or a client certificate");
        }
    }

    private void checkLeader(List<Member> missing) {
        var stuck = facts.servers().stream()
                .filter(server -> !server.servesClients())
                .toList();
        long voters = facts.members().stream().filter(Availability::votes).count();
        var lost = missing.stream().filter(Availability::votes).toList();
        boolean works = facts.servers().stream()
                .anyMatch(server -> server.servesClients() && server.status().role() == Member.Role.VOTER);
        if (works) {
            stuck.forEach(server -> report(
                    Problem.NO_LEADER,
                    facts.name(server) + " runs, but cannot serve clients: "
                            + (server.status().leader() == 0 ? "it has no leader" : server.readFailure()),
                    server.readFailure().contains(LAGS)
                            ? LET_CATCH_UP
                            : "check that it and the other members can reach each other's peer URLs; its log names those that it"
                                    + " cannot reach"));
        } else if (!lost.isEmpty() && 2L * lost.size() >= voters) {
            noMajority(lost, voters);
        } else if (!stuck.isEmpty()) {
            report(
                    Problem.NO_LEADER,
                    "the cluster has no working leader, although these members run: " + facts.names(stuck),
                    "check that the members can reach each other's peer URLs; their logs name those that they cannot"
                            + " reach");
        }
    }

    private void noMajority(List<Member> lost, long voters) {
        var best = facts.servers().stream()
                .max(Comparator.comparingLong(server -> server.status().raftAppliedIndex()))
                .orElseThrow();
        report(
                Problem.NO_MAJORITY,
                "the cluster has lost its majority and accepts no writes: " + lost.size() + " of " + voters
                        + " voters are down or have no data: "
                        + lost.stream().map(member -> facts.name(member.id())).collect(Collectors.joining(", ")),
                "start them. If their data is lost for good, first keep their servers stopped, which could form a new, empty cluster."
                        + " Then stop the others. Run 'kvutl recover' on their data directories, or restart only "
                        + facts.name(best) + ", which has applied most, with --force-new-cluster");
    }

    private static boolean votes(Member member) {
        return member.role() == Member.Role.VOTER;
    }

    private void down(Member member) {
        var name = facts.name(member.id());
        var id = Long.toHexString(member.id());
        if (member.clientUrls().isEmpty()) {
            report(
                    Problem.MEMBER_DOWN,
                    name + " with the peer URL " + String.join(",", member.peerUrls()) + " has never started",
                    "start its server, or run 'kvctl member remove " + id + "'");
            return;
        }
        var reason = facts.silent().stream()
                .filter(silence -> ClusterFacts.isAt(member, silence.endpoint()))
                .map(ClusterFacts.Silence::reason)
                .findFirst()
                .orElse("it is not at its client URL " + member.clientUrls().getFirst());
        boolean isHeard = facts.servers().stream()
                .anyMatch(server -> server.status().isLeader()
                        && server.metrics().where("peer", id).value("raft_peer_silence_seconds") < 1);
        if (reason.startsWith(ClusterFacts.Silence.WAITING)) {
            report(
                    Problem.DATA_LOST,
                    name + " runs without its data, and is " + reason,
                    "if its volume is only missing, mount it and restart the server. "
                            + rebuild(member, "If it does not rebuild itself"));
        } else if (reason.contains(LAGS)) {
            report(
                    Problem.MEMBER_BEHIND,
                    name + " runs, but is too far behind to check a login: " + reason,
                    LET_CATCH_UP);
        } else if (reason.equals(ClusterFacts.Silence.FULL)) {
            report(Problem.OVERLOAD, name + " refuses clients: " + reason, FREE_CONNECTIONS);
        } else if (isHeard) {
            report(
                    Problem.MEMBER_DOWN,
                    name + " answers the leader, but not this client: " + reason,
                    "check its --advertise-client-urls, its certificate and the firewall, or name it in --endpoints");
        } else if (hasUnseenLeader()) {
            report(
                    Problem.MEMBER_DOWN,
                    name + " does not answer this client, although the cluster works: " + reason,
                    "run this command where it can reach the leader, which knows whether the member is down");
        } else {
            report(
                    Problem.MEMBER_DOWN,
                    name + " is down: " + reason,
                    facts.isLocalCluster()
                            ? "run 'kv-server/bin/cluster restart " + member.name() + "'. "
                                    + rebuild(member, "If its data is damaged")
                            : isRaftKv()
                                    ? "start or restart it; " + READ_LOG + ". " + rebuild(member, "If its data is lost")
                                    : "start or restart it; its log shows why it does not run");
        }
    }

    private String rebuild(Member member, String condition) {
        String how = facts.rebuild(member.id(), "start it with %s");
        return facts.servers().stream().anyMatch(ServerFacts::servesClients)
                ? condition + ", " + how
                : "It can be rebuilt only when the cluster has a majority again";
    }

    /** This is the view through a tunnel to one follower. */
    private boolean hasUnseenLeader() {
        return facts.servers().stream().anyMatch(ServerFacts::servesClients)
                && facts.servers().stream().noneMatch(server -> server.status().isLeader());
    }

    /** Advice about flags and services does not apply to an etcd. */
    private boolean isRaftKv() {
        return facts.servers().stream()
                .allMatch(server -> server.metrics().all("etcd_server_version").isEmpty());
    }

    private static boolean wasRecoveredLater(ServerFacts one, ServerFacts other) {
        return one.status().header().revision()
                > Math.max(RAISED_REVISION, other.status().header().revision());
    }

    private void replacedBy(ServerFacts recovered) {
        report(
                Problem.OTHER_CLUSTER,
                "the server at " + recovered.endpoint() + " was recovered or restored as cluster " + cluster(recovered)
                        + ", but members of the former cluster "
                        + cluster(facts.servers().getFirst()) + " are running: " + facts.names(facts.servers()),
                "keep that server and its data. Stop the former members, move their data directories away, and let them join it. If"
                        + " clients have written to them since, first save that with 'kvctl snapshot save'");
    }

    private void stranger(ServerFacts server) {
        if (wasRecoveredLater(facts.servers().getFirst(), server)) {
            report(
                    Problem.OTHER_CLUSTER,
                    "the server at " + server.endpoint() + " belongs to another cluster: " + cluster(server) + ", not "
                            + cluster(facts.servers().getFirst()) + ", which was recovered or restored later",
                    "keep clients away from it. If it is a former member, stop it, move its data directory away, and let it join again");
            return;
        }
        var place = facts.members().stream()
                .filter(member -> ClusterFacts.isAt(member, server.endpoint()))
                .findFirst();
        report(
                Problem.OTHER_CLUSTER,
                "the server at " + server.endpoint()
                        + place.map(member -> ", the address of " + facts.name(member.id()) + ",")
                                .orElse("")
                        + " belongs to another cluster: " + cluster(server) + ", not "
                        + cluster(facts.servers().getFirst()),
                "if it was recovered or restored from this cluster, it replaces this cluster: stop these members instead. Otherwise"
                        + " keep clients away from it, because it has other data. "
                        + place.map(member -> "Start it with the member's own data directory, or with an empty one and"
                                        + " --rebuild-from-peers=" + Long.toHexString(member.id()))
                                .orElse("To make it a member, use 'kvctl member add' and an empty data directory"));
    }

    private static String cluster(ServerFacts server) {
        return Long.toHexString(server.status().header().clusterId());
    }

    private void checkRefusals(ServerFacts server) {
        for (var refused : server.recent().all(REFUSED_STREAMS)) {
            var reason = REFUSALS.get(refused.label("reason"));
            if (reason != null && refused.value() > 0) {
                report(
                        refused.label("reason").equals("other_cluster") ? Problem.OTHER_CLUSTER : Problem.PEER_REFUSED,
                        facts.name(server) + " refuses connections of a server that " + reason,
                        "look for 'refused a connection' in its log, which names the server"
                                + (refused.label("reason").equals("other_cluster")
                                        ? ". If that is a member from before a restore or recovery, stop it, and move its data away"
                                        : ""));
            }
        }
    }

    private void checkMetrics(ServerFacts server) {
        if (server.metrics().series().isEmpty()) {
            report(
                    Problem.SERVER_ERROR,
                    "the metrics of " + facts.name(server)
                            + " cannot be read, so its disk, its peers and its limits were not checked",
                    "let this client reach /metrics at " + server.endpoint()
                            + ", without a proxy that forwards only gRPC");
        }
    }

    /** Under load every member lags a little. This one still lacks what was committed at the first question. */
    private void checkProgress(ServerFacts server) {
        long committed = facts.servers().stream()
                .mapToLong(other -> other.earlierStatus().raftIndex())
                .max()
                .orElse(0);
        long behind = committed - server.status().raftAppliedIndex();
        var ownReport = server.status().errors().stream()
                .filter(error -> error.endsWith(Resources.BEHIND))
                .findFirst();
        if (server.status().leader() != 0 && (behind > 0 || ownReport.isPresent())) {
            report(
                    Problem.MEMBER_BEHIND,
                    facts.name(server) + " is " + ownReport.orElse(behind + Resources.BEHIND),
                    CATCH_UP);
        }
    }

    private void checkLostEntries(Member member) {
        var id = Long.toHexString(member.id());
        if (facts.servers().stream()
                .anyMatch(server -> server.metrics().where("peer", id).value("raft_peer_lost_entries") > 0)) {
            report(
                    Problem.DATA_LOST,
                    facts.name(member.id())
                            + " has lost entries that it had acknowledged: it runs with an older copy of its data, or its disk ignores fsync",
                    facts.rebuild(member.id(), "stop it, and start it with %s")
                            + ". A new leader would only hide the problem");
        }
    }

    private void checkLeaderChanges() {
        for (var server : facts.servers()) {
            var metrics = server.metrics();
            double changes = metrics.value("etcd_server_leader_changes_seen_total") - 1;
            double hours = (facts.now().getEpochSecond() - metrics.value("process_start_time_seconds")) / 3600;
            if (changes > USUAL_LEADER_CHANGES && changes > USUAL_LEADER_CHANGES_PER_HOUR * hours) {
                report(
                        Problem.LEADER_CHANGES,
                        "the leader has changed " + (long) changes + " times since " + facts.name(server) + " started "
                                + Math.round(hours * 60) + " min ago",
                        "look for full or slow disks, a slow network or busy CPUs, or raise --election-timeout");
                return;
            }
        }
    }

    private void report(Problem problem, String cause, String remedy) {
        findings.accept(new Finding(problem, cause, remedy));
    }
}
