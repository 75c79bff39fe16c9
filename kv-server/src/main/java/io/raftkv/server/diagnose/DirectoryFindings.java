package io.raftkv.server.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.raft.transport.Transport.Introductions;
import io.raftkv.server.diagnose.Directory.Intact;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Judges the facts about data directories: what is wrong with them, and how to get the cluster back. */
final class DirectoryFindings {
    /** Raft's order of logs. */
    private static final Comparator<Intact> BY_LOG = Comparator.<Intact>comparingLong(
                    directory -> directory.lastEntry().term())
            .thenComparingLong(directory -> directory.lastEntry().index());

    private final List<Finding> findings = new ArrayList<>();

    private DirectoryFindings() {}

    static List<Finding> judge(List<Directory> directories) {
        var recovery = new DirectoryFindings();
        directories.forEach(recovery::describe);
        var intact = directories.stream()
                .filter(Intact.class::isInstance)
                .map(Intact.class::cast)
                .toList();
        if (directories.stream().noneMatch(Directory.WithLostWrites.class::isInstance)) { // the others only look intact
            recovery.compare(intact);
        }
        directories.forEach(recovery::describeReplicas);
        return recovery.findings;
    }

    private void describe(Directory directory) {
        switch (directory) {
            case Directory.Empty(var path) ->
                report(
                        Problem.DATA_LOST,
                        path + " contains no data of a member",
                        "check the path, and that its disk is mounted. If the data is lost, and a majority of the members runs, start the server with"
                                + " --rebuild-from-peers=ID; 'kvctl member list' shows the id");
            case Directory.WithLostWrites(var path, var reason) ->
                report(
                        Problem.WRITES_LOST,
                        reason,
                        "do not rebuild this member before you have run 'kvutl recover " + path + " --save=DIR'");
            case Directory.Unreadable(var path, var reason) ->
                report(
                        Problem.NO_ANSWER,
                        path + " cannot be examined: " + reason,
                        "for a running server, use 'kvctl diagnose' without --data-dir. Otherwise run this command"
                                + " with the server's user and version, and with free space for a copy of its logs in the"
                                + " temporary directory");
            case Directory.Damaged(var path, var owner, var reason, var replicas) ->
                report(
                        Problem.DATA_DAMAGED,
                        "the data" + (owner == null ? "" : " of " + owner.name()) + " in " + path + " is damaged: "
                                + reason.replaceFirst("(\\. Re(build|store) |\\. Check |; stop this server).*", ""),
                        "while a majority of the members runs, start this one with --rebuild-from-peers="
                                + (owner == null ? "ID" : owner.hexMemberId())
                                + ". Otherwise 'kvutl recover --dry-run' shows what can be saved");
            case Intact intact ->
                report(
                        Problem.DIRECTORY,
                        intact.path() + " is intact: " + intact.owner() + "; the store has revision "
                                + intact.revision() + " and entry " + intact.appliedIndex() + ", the log ends at entry "
                                + intact.lastEntry().index() + " of term "
                                + intact.lastEntry().term(),
                        "");
        }
    }

    private void describeReplicas(Directory directory) {
        var intact = new ArrayList<String>();
        for (var replica : directory.replicas()) {
            String subject = "the replica of the keyspace " + replica.keyspace() + " in " + directory.path();
            if (!replica.damage().isEmpty()) {
                report(
                        Problem.DATA_DAMAGED,
                        subject + " is damaged: " + replica.damage(),
                        "if the keyspace has a majority on other machines, start the server, and the cluster replaces this replica."
                                + " Otherwise first save what is left with 'kvutl recover " + directory.path()
                                + " --save=DIR'");
            } else if (replica.hasAlarm()) {
                report(
                        Problem.ALARM,
                        subject + " has an active alarm, so the keyspace refuses puts",
                        "start the server, and run 'kvctl diagnose'");
            } else {
                intact.add(replica.keyspace());
            }
        }
        if (!intact.isEmpty()) {
            report(
                    Problem.DIRECTORY,
                    directory.path() + " has intact replicas of the keyspaces " + String.join(", ", intact),
                    "");
        }
    }

    private void compare(List<Intact> all) {
        var clusters = group(all, directory -> directory.owner().hexClusterId());
        var cluster = clusters.stream().max(Comparator.comparingInt(List::size)).orElse(List.of());
        if (cluster.isEmpty()) {
            return;
        }
        for (var other : all) {
            if (!cluster.contains(other)) {
                report(
                        Problem.OTHER_CLUSTER,
                        other.path() + " belongs to another cluster than " + paths(cluster) + ": "
                                + other.owner().hexClusterId() + ", not "
                                + cluster.getFirst().owner().hexClusterId(),
                        "a cluster that was recovered or restored has a new id, and the directories of the former one must not be"
                                + " started again. Repeat this command with only those of the newer cluster, even if they are fewer");
            }
        }
        for (var namesakes : group(cluster, directory -> directory.owner().name())) {
            if (namesakes.size() > 1) {
                report(
                        Problem.DUPLICATE_NAME,
                        paths(namesakes) + " all belong to a member with the name "
                                + namesakes.getFirst().owner().name(),
                        "if one is a copy, use only the latest, "
                                + namesakes.stream().max(BY_LOG).orElseThrow().path()
                                + ": an older one has forgotten votes and writes");
            }
        }
        // The larger group may be the one that was given up.
        if (comeFromOneBootstrap(cluster) && clusters.size() == 1) {
            advise(cluster);
        }
    }

    private boolean comeFromOneBootstrap(List<Intact> cluster) {
        for (var one : cluster) {
            var others = cluster.stream()
                    .filter(other -> Introductions.conflict(one.nonces(), other.nonces()))
                    .toList();
            if (!others.isEmpty()) {
                var own =
                        cluster.stream().filter(each -> !others.contains(each)).toList();
                report(
                        Problem.OTHER_CLUSTER,
                        "the cluster was formed twice with the same ids, and the data of the two has nothing in common: "
                                + paths(own) + " on one side, and " + paths(others) + " on the other",
                        "this command cannot tell which side is the original, and it may be the smaller one; see"
                                + " kv-server/docs/split-brain.md");
                return false;
            }
        }
        return true;
    }

    private void advise(List<Intact> cluster) {
        var members = cluster.stream().max(BY_LOG).orElseThrow().members();
        var voters = cluster.stream()
                .filter(directory -> members.isVoter(directory.owner().memberId()))
                .toList();
        if (!voters.isEmpty()
                && members.isMajority(
                        id -> voters.stream().anyMatch(voter -> voter.owner().memberId() == id))) {
            report(
                    Problem.RECOVERY,
                    "a majority of the " + members.voters().size() + " voters has intact data: " + paths(voters),
                    "start their servers as usual; no backup is needed. Then rebuild the other members, if any are"
                            + " lost");
            return;
        }
        var best = cluster.stream().max(BY_LOG).orElseThrow();
        report(
                Problem.RECOVERY,
                "the best member to recover from is " + best.owner().name() + " in " + best.path()
                        + ", whose log ends at entry " + best.lastEntry().index()
                        + "; the intact directories here are not a majority of the voters",
                "start the other members if you can, because then nothing is lost. If a majority is lost for good, run 'kvutl recover"
                        + " --dry-run' with all remaining directories; it chooses the best one for each keyspace");
    }

    private static List<List<Intact>> group(List<Intact> all, Function<Intact, String> property) {
        return List.copyOf(all.stream()
                .collect(Collectors.groupingBy(property, LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    private static String paths(List<Intact> directories) {
        return directories.stream().map(each -> each.path().toString()).collect(Collectors.joining(", "));
    }

    private void report(Problem problem, String cause, String remedy) {
        findings.add(new Finding(problem, cause, remedy));
    }
}
