package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.MemberStatus;
import io.raftkv.server.process.SmallDiskCluster.Exit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** The operator's commands in {@code docs/disk-full.md}. */
record FullDiskRunbook(SmallDiskCluster cluster, List<String> keyspaces) {

    /** A full leader transfers its leadership, so a command may fail for reasons that have nothing to do with space. */
    private static final Pattern LEADER_TROUBLE = Pattern.compile("(?i)outcome unknown|leader|unavailable|timed out");

    private static final Pattern ABOUT_SPACE = Pattern.compile("(?i)MiB|too full|space exceeded|no space");
    private static final Pattern SNAPSHOT_DOES_NOT_FIT =
            Pattern.compile("cannot receive a snapshot|snapshot.* not fit");

    /** How long the operator watches a member that lacks space and makes no progress. */
    private static final Duration NO_PROGRESS_TIMEOUT = Duration.ofSeconds(10);

    /** One attempt, which a crash may interrupt. */
    Exit tryToCompact(TestMember member, String keyspace) {
        return cluster.kvctl(
                member, "--keyspace=" + keyspace, "compaction", "--physical", Long.toString(revision(keyspace)));
    }

    private long revision(String keyspace) {
        return cluster.insist("a read", keyspace, client -> client.get("any"))
                .header()
                .revision();
    }

    void compact() {
        for (String keyspace : keyspaces) {
            var exit = cluster.waitFor("a compaction finds a leader")
                    .until(() -> tryToCompact(cluster.foremost(keyspace), keyspace), this::isFinal);
            if (exit.code() != 0 && exit.output().contains("has been compacted")) {
                defragment(keyspace);
            } else {
                assertThat(exit.code())
                        .as("compaction of %s: %s", keyspace, exit.output())
                        .isZero();
            }
        }
    }

    void defragment() {
        keyspaces.forEach(this::defragment);
    }

    /** Not with {@code --cluster}, which fails while a member is stopped. */
    private void defragment(String keyspace) {
        for (var member : cluster.runningMembers()) {
            var exit = cluster.waitFor("defrag finds a leader")
                    .until(() -> cluster.kvctl(member, "--keyspace=" + keyspace, "defrag"), this::isFinal);
            assertThat(exit.code())
                    .as("defrag of %s on %s: %s", keyspace, member.name(), exit.output())
                    .isZero();
        }
    }

    private boolean isFinal(Exit exit) {
        cluster.requireAlive();
        return exit.code() == 0
                || cluster.members().size() == 1
                || ABOUT_SPACE.matcher(exit.output()).find()
                || !LEADER_TROUBLE.matcher(exit.output()).find();
    }

    /** Waits until every member has caught up, and rebuilds one that lacks the space for that. */
    void awaitAllMembers() throws IOException {
        for (var member : cluster.members()) {
            if (!catchesUp(member)) {
                System.out.println("rebuilding " + member.name() + ", which has no space to catch up");
                long id = cluster.insist("the members", "default", client -> client.memberList()).members().stream()
                        .filter(listed -> listed.peerUrls().contains(member.peerUrl()))
                        .findFirst()
                        .orElseThrow()
                        .id();
                cluster.stop(member);
                cluster.deleteData(member);
                cluster.start(member, "--rebuild-from-peers=" + Long.toHexString(id));
                var target = targets();
                cluster.waitFor(member.name() + " catches up after it was rebuilt")
                        .until(() -> missing(member, target) == 0);
            }
        }
    }

    private boolean catchesUp(TestMember member) {
        var target = targets();
        var missing = new AtomicLong(-1);
        var lastProgress = new AtomicLong();
        cluster.waitFor(member.name() + " catches up, or says that it lacks the space")
                .until(() -> {
                    long now = missing(member, target);
                    if (missing.getAndSet(now) != now) {
                        lastProgress.set(System.nanoTime());
                    }
                    return now == 0
                            || (System.nanoTime() - lastProgress.get() > NO_PROGRESS_TIMEOUT.toNanos()
                                    && lacksSpace(member));
                });
        return missing.get() == 0;
    }

    /** Log indexes, because a compaction does not raise the revision. */
    private List<Long> targets() {
        return keyspaces.stream()
                .map(keyspace -> cluster.waitFor("the status of " + keyspace)
                        .until(() -> cluster.status(cluster.foremost(keyspace), keyspace), Optional::isPresent)
                        .orElseThrow()
                        .raftAppliedIndex())
                .toList();
    }

    private long missing(TestMember member, List<Long> targets) {
        long missing = 0;
        for (int i = 0; i < keyspaces.size(); i++) {
            long applied = cluster.status(member, keyspaces.get(i))
                    .map(MemberStatus::raftAppliedIndex)
                    .orElse(0L);
            missing += Math.max(0, targets.get(i) - applied);
        }
        return missing;
    }

    private boolean lacksSpace(TestMember member) {
        return errors(member).stream().anyMatch(error -> error.contains("NOSPACE"))
                || cluster.log(member).stream().anyMatch(SNAPSHOT_DOES_NOT_FIT.asPredicate());
    }

    /** What {@code kvctl status} shows. */
    List<String> errors(TestMember member) {
        return keyspaces.stream()
                .flatMap(keyspace ->
                        cluster
                                .status(member, keyspace)
                                .map(MemberStatus::errors)
                                .orElse(List.of("no answer"))
                                .stream())
                .toList();
    }
}
