package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.common.PrometheusText.Series;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Finds alarms, and disks, quotas and networks that are full or slow. */
record Resources(ClusterFacts facts, Consumer<Finding> findings) {
    /** The end of the error in the status of a member that lags. */
    static final String BEHIND = " entries behind the leader";

    private static final String FULL_DISK = "ALARM NOSPACE: ";
    private static final String STALLED_DISK = "disk is stalled: ";
    private static final Pattern ALARM = Pattern.compile("(?:memberID:\\s*(\\d+)\\s+)?alarm:\\s*(\\w+)\\s*");
    private static final String SHRINK =
            "delete what you do not need, then run 'kvctl compaction REVISION' and 'kvctl" + " defrag --cluster'";

    private static final String ENLARGE = "enlarge the disk or delete other files";
    private static final String WHEN_BEHIND =
            ". A member that is full and behind may never receive a deletion or a compaction; see"
                    + " 'A full disk' in kv-server/docs/disk-full.md";

    /** A server refuses puts if it has less free space than this: its reserve, plus the space for one more write. */
    private static final double FULL_DISK_BYTES = 65 << 20;

    private static final double LITTLE_DISK_BYTES = 1e9;
    private static final double LITTLE_DISK_SHARE = 0.1;
    private static final double HIGH_QUOTA_SHARE = 0.8;
    private static final double SLOW_DISK_SECONDS = 0.1;
    private static final double SLOW_ROUND_TRIP_SECONDS = 0.2;

    void check() {
        for (var server : facts.servers()) {
            server.status().errors().forEach(error -> explain(server, error));
            checkSpace(server);
            checkMigrations(server);
            checkSpeed(server);
        }
        // A full member that is behind cannot check a login, so only its metrics are known.
        for (var silence : facts.silent()) {
            double free = silence.metrics().value("raftkv_disk_free_bytes");
            if (free < FULL_DISK_BYTES) {
                report(
                        Problem.DISK_FULL,
                        "the disk of " + facts.name(silence.endpoint()) + " is full: it has only "
                                + Math.round(free / 1e6) + " MB free",
                        ENLARGE + WHEN_BEHIND);
            }
        }
    }

    private void explain(ServerFacts server, String error) {
        var alarm = ALARM.matcher(error);
        if (alarm.matches()) {
            alarm(alarm.group(1) == null ? 0 : new BigInteger(alarm.group(1)).longValue(), alarm.group(2));
        } else if (error.startsWith(FULL_DISK)) {
            report(
                    Problem.DISK_FULL,
                    "the disk of " + facts.name(server) + " is full, so it refuses puts: "
                            + error.substring(FULL_DISK.length()).replaceFirst("\\. Free some space.*", ""),
                    ENLARGE + (isBehind(server) ? WHEN_BEHIND : "; or " + shrinkLargestKeyspace(server)));
        } else if (error.startsWith(STALLED_DISK)) {
            report(
                    Problem.SLOW_DISK,
                    "the disk of " + facts.name(server) + " is stalled: " + error.substring(STALLED_DISK.length()),
                    "check its volume and the kernel's log; the other members serve its clients meanwhile");
        } else if (!error.equals("etcdserver: no leader") && !error.endsWith(BEHIND)) {
            report(Problem.SERVER_ERROR, facts.name(server) + " reports: " + error, "read its log");
        }
    }

    private static boolean isBehind(ServerFacts server) {
        return server.status().errors().stream().anyMatch(error -> error.endsWith(BEHIND));
    }

    /** Each keyspace counts its own revisions, so a command for the wrong one would discard the wrong history. */
    private static String shrinkLargestKeyspace(ServerFacts server) {
        double defaultBytes = server.metrics().value("raftkv_db_bytes");
        if (Double.isNaN(defaultBytes)) {
            return shrink("the keyspace that takes the space", "kvctl --keyspace NAME");
        }
        return server.metrics().all("raftkv_keyspace_db_bytes").stream()
                .filter(size -> size.value() > defaultBytes)
                .max(Comparator.comparingDouble(Series::value))
                .map(size -> size.label("keyspace"))
                .map(name ->
                        shrink("the keyspace " + name + ", which is the largest there", "kvctl --keyspace " + name))
                .orElse(shrink("the store", "kvctl"));
    }

    private static String shrink(String where, String kvctl) {
        return "delete keys in " + where + ", then discard its history with '" + kvctl
                + " compaction --physical REVISION'; '" + kvctl
                + " endpoint status -w json' shows the revision";
    }

    private boolean isGone(long id) {
        return id != 0 && !facts.members().isEmpty() && facts.members().stream().noneMatch(member -> member.id() == id);
    }

    /** All members report all alarms, and equal findings are merged. */
    private void alarm(long member, String type) {
        var name = member == 0 ? "a member" : facts.name(member);
        var disarm = "run 'kvctl alarm disarm'";
        switch (type) {
            case "NOSPACE" ->
                report(
                        Problem.ALARM,
                        "the alarm NOSPACE is active and the cluster refuses puts, because the store of " + name
                                + " has reached its quota",
                        SHRINK + ", or raise --quota-backend-bytes. Then " + disarm);
            case "CORRUPT" ->
                report(
                        Problem.ALARM,
                        "the alarm CORRUPT is active and the cluster refuses writes, because the data of " + name
                                + " differs from that of the others",
                        isGone(member)
                                ? "that member has left the cluster, so " + disarm
                                : facts.rebuild(member, "start that member with %s") + ", then " + disarm);
            default ->
                report(Problem.ALARM, "the alarm " + type + " is active for " + name, "read its log, then " + disarm);
        }
    }

    private void checkSpace(ServerFacts server) {
        double free = server.metrics().value("raftkv_disk_free_bytes");
        boolean isSmallDisk = free > LITTLE_DISK_SHARE * server.metrics().value("raftkv_disk_size_bytes");
        boolean isFull = server.status().errors().stream().anyMatch(error -> error.startsWith(FULL_DISK));
        if (free < LITTLE_DISK_BYTES && !isSmallDisk && !isFull) {
            report(
                    Problem.LITTLE_SPACE,
                    "the disk of " + facts.name(server) + " has only " + Math.round(free / 1e6) + " MB free",
                    "enlarge the disk, or " + shrinkLargestKeyspace(server));
        }
        long quota = server.status().dbSizeQuota();
        if (quota > 0 && server.status().dbSize() > HIGH_QUOTA_SHARE * quota) {
            report(
                    Problem.LITTLE_SPACE,
                    "the store of " + facts.name(server) + " has "
                            + Math.round(100.0 * server.status().dbSize() / quota)
                            + " % of the size that its quota allows",
                    SHRINK + ", or raise --quota-backend-bytes");
        }
    }

    private void checkMigrations(ServerFacts server) {
        for (String metric : List.of("raftkv_migration_needed_bytes", "raftkv_keyspace_migration_needed_bytes")) {
            for (var needed : server.metrics().all(metric)) {
                if (needed.value() > 0) {
                    String keyspace = needed.label("keyspace");
                    report(
                            Problem.LITTLE_SPACE,
                            "the store of " + facts.name(server)
                                    + (keyspace.isEmpty() ? "" : " in the keyspace " + keyspace)
                                    + " cannot migrate to a faster format without " + Math.round(needed.value() / 1e6)
                                    + " MB of free space",
                            ENLARGE + ", or raise the quota");
                }
            }
        }
    }

    private void checkSpeed(ServerFacts server) {
        double force = server.usual("etcd_disk_wal_fsync_duration_seconds", UnaryOperator.identity());
        if (force >= SLOW_DISK_SECONDS) {
            report(
                    Problem.SLOW_DISK,
                    "the disk of " + facts.name(server) + " is slow: most writes of its log take more than "
                            + Math.round(force * 1000) + " ms",
                    "give it an SSD that no other program keeps busy"
                            + (server.status().isLeader() ? "; until then, use 'kvctl move-leader'" : ""));
        }
        for (var peer : facts.servers()) {
            double trip = server.usual(
                    "etcd_network_peer_round_trip_time_seconds", all -> all.where("To", Long.toHexString(peer.id())));
            if (trip >= SLOW_ROUND_TRIP_SECONDS) {
                report(
                        Problem.SLOW_NETWORK,
                        facts.name(peer) + " is slow to answer " + facts.name(server)
                                + ": most round trips take more than " + Math.round(trip * 1000) + " ms",
                        "check the network between them, and whether their CPUs are busy");
            }
        }
    }

    private void report(Problem problem, String cause, String remedy) {
        findings.accept(new Finding(problem, cause, remedy));
    }
}
