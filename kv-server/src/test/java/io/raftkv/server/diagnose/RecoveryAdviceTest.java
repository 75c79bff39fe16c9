package io.raftkv.server.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.server.diagnose.Directory.Intact;
import io.raftkv.server.members.ClusterIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Compares the advice for generated directories with Raft's election restriction (P 5.4.1). */
class RecoveryAdviceTest {
    private static final int ROUNDS = 500;
    private static final int MEMBERS = 7;

    private final Random random = new Random(1);

    @Test
    void theLatestLogDecidesWhoVotesAndWhereToRecoverFrom() {
        for (int round = 0; round < ROUNDS; round++) {
            var directories = generate(MEMBERS);
            var latest = latest(directories);
            var voters = latest.members().voters();
            long intact = voters.stream()
                    .filter(id -> directories.stream().anyMatch(it -> it.owner().memberId() == id))
                    .count();
            String expected = 2 * intact > voters.size()
                    ? "a majority of the " + voters.size() + " voters"
                    : "the best member to recover from is %s in %s, whose log ends at entry %d;"
                            .formatted(
                                    latest.owner().name(),
                                    latest.path(),
                                    latest.lastEntry().index());

            assertThat(finding(Problem.RECOVERY, directories).cause())
                    .as("%s", directories)
                    .startsWith(expected);
        }
    }

    @Test
    void ofSeveralCopiesTheOneWithTheLatestLogIsRecommended() {
        for (int round = 0; round < ROUNDS; round++) {
            var copies = generate(1);

            assertThat(finding(Problem.DUPLICATE_NAME, copies).remedy())
                    .as("%s", copies)
                    .contains("the latest, " + latest(copies).path() + ":");
        }
    }

    /** Several directories with logs of different lengths. Terms, voters and revisions are unrelated to the length. */
    private List<Intact> generate(int members) {
        var directories = new ArrayList<Intact>();
        for (long index :
                random.longs(10, 30).distinct().limit(random.nextInt(2, 6)).toArray()) {
            long id = 1 + random.nextInt(members);
            directories.add(new Intact(
                    Path.of("d" + directories.size()),
                    new ClusterIdentity(7, id, "n" + id, ClusterIdentity.Origin.FOUNDER, "", List.of()),
                    Map.of(),
                    new LogPosition(index, random.nextInt(1, 4)),
                    Configuration.of(LongStream.rangeClosed(1, 1 + random.nextInt(MEMBERS))
                            .boxed()
                            .toList()),
                    random.nextLong(index),
                    random.nextLong(index),
                    List.of()));
        }
        return directories;
    }

    /** The one that all others would vote for. */
    private static Intact latest(List<Intact> all) {
        return all.stream()
                .filter(candidate -> all.stream().allMatch(voter -> grants(voter.lastEntry(), candidate.lastEntry())))
                .findAny()
                .orElseThrow();
    }

    private static boolean grants(LogPosition voter, LogPosition candidate) {
        return candidate.term() == voter.term() ? candidate.index() >= voter.index() : candidate.term() > voter.term();
    }

    private static Finding finding(Problem problem, List<Intact> directories) {
        var findings = DirectoryFindings.judge(List.copyOf(directories)).stream()
                .filter(finding -> finding.problem() == problem)
                .toList();
        assertThat(findings).as("%s for %s", problem, directories).hasSize(1);
        return findings.getFirst();
    }
}
