package io.raftkv.server.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.client.internal.Report;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.server.members.ClusterIdentity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DirectoryFindingsTest {
    private static final Configuration FIVE = Configuration.of(1L, 2L, 3L, 4L, 5L);

    @Test
    void anIntactMajorityOnlyHasToBeStarted() {
        assertThat(first(intact(7, 1, 10, 10), intact(7, 2, 10, 10), intact(7, 3, 10, 10))
                        .cause())
                .startsWith("a majority of the 5 voters has intact data");
    }

    @Test
    void withoutAMajorityTheBestMemberIsTheOneWithTheLatestLog() {
        var advice = first(intact(7, 1, 30, 10), intact(7, 2, 25, 20));

        assertThat(advice.cause()).startsWith("the best member to recover from is n1");
        assertThat(advice.remedy()).contains("kvutl recover");
    }

    @Test
    void copiesMakeNoMajority() {
        var findings = judge(intact(7, 1, 10, 10), intact(7, 2, 10, 10), intact(7, 2, 9, 9));

        assertThat(findings).extracting(Finding::problem).startsWith(Problem.DUPLICATE_NAME, Problem.RECOVERY);
        assertThat(findings.get(1).cause()).contains("ends at entry 10", "not a majority");
    }

    @Test
    void aMajorityIsNotToBeStartedIfAnotherClusterMayHaveReplacedIt() {
        var findings = judge(intact(7, 1, 10, 10), intact(7, 2, 10, 10), intact(7, 3, 10, 10), intact(8, 4, 99, 99));

        assertThat(findings)
                .extracting(Finding::problem)
                .startsWith(Problem.OTHER_CLUSTER)
                .doesNotContain(Problem.RECOVERY);
    }

    private static Finding first(Directory... directories) {
        return judge(directories).getFirst();
    }

    private static List<Finding> judge(Directory... directories) {
        return new Report("", DirectoryFindings.judge(List.of(directories))).findings();
    }

    private static Directory intact(long cluster, long id, long lastIndex, long applied) {
        var owner = new ClusterIdentity(cluster, id, "n" + id, ClusterIdentity.Origin.FOUNDER, "", List.of());
        return new Directory.Intact(
                Path.of("d" + id), owner, Map.of(), new LogPosition(lastIndex, 1), FIVE, applied, applied, List.of());
    }
}
