package io.raftkv.client.ctl.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Endpoint;
import io.raftkv.client.HashKvResult;
import io.raftkv.client.Header;
import io.raftkv.client.Member;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.client.internal.Report;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test changes the facts about a healthy cluster of three members, whose leader is the first. */
class DiagnosisTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String FORCES = "etcd_disk_wal_fsync_duration_seconds_bucket";

    private final Draft a = new Draft(0xa, "a");
    private final Draft b = new Draft(0xb, "b");
    private final Draft c = new Draft(0xc, "c");
    private final List<Draft> all = List.of(a, b, c);
    private final Map<Endpoint, ClusterFacts.Validity> certificates = new HashMap<>();
    private final Map<Long, HashKvResult> hashes = new HashMap<>();

    @Test
    void missingMetricsLeadToNoFinding() {
        a.metrics =
                "raftkv_build_info{version=\"1.0\",commit=\"abc\"} 1\nraftkv_setting_info{flag=\"f\",value=\"1\"} 1";
        b.metrics = "raftkv_disk_free_bytes NaN\nraftkv_peer_clock_offset_seconds{peer=\"a\"} NaN\n<html>\nx{ 1";

        assertThat(findings()).isEmpty();
    }

    @Test
    void aMemberThatIsDownIsDistinguishedFromOneThatOnlyThisClientCannotReach() {
        c.isDown = true;
        assertOnly(Problem.MEMBER_DOWN, "c (c) is down: refused");

        a.metrics = "raft_peer_silence_seconds{peer=\"c\"} 0.05";
        assertOnly(Problem.MEMBER_DOWN, "answers the leader, but not this client");

        c.failure = ClusterFacts.Silence.WAITING + "waiting for a volume";
        assertOnly(Problem.DATA_LOST, "c (c) runs without its data");
    }

    @Test
    void aLeaderThatClosesConnectionsAtOnceIsNotReportedAsDown() {
        a.isDown = true;
        a.failure = ClusterFacts.Silence.FULL;

        assertOnly(Problem.OVERLOAD, "a (a) refuses clients");
        assertThat(findings().getFirst().remedy()).contains("--max-client-connections");
    }

    @Test
    void manyWatchesAreJudgedByTheLimitOfTheirMember() {
        a.metrics = "raftkv_watches 50000\nraftkv_limit_usage_ratio{limit=\"watches\"} 0.1";
        assertOnly(Problem.LOAD, "a (a) has 50000 watches");

        a.metrics = "raftkv_watches 90\nraftkv_limit_usage_ratio{limit=\"watches\"} 0.9";
        assertOnly(Problem.NEAR_LIMIT, "a (a) has 90 % of the watches that it accepts");
    }

    @Test
    void aMemberWhoseMetricsCannotBeReadDoesNotCountAsHealthy() {
        b.hasMetrics = false;

        assertOnly(Problem.SERVER_ERROR, "the metrics of b (b) cannot be read");
        assertThat(Problem.SERVER_ERROR.severity()).isEqualTo(Problem.Severity.WARNING);
    }

    @Test
    void aMemberWithOlderDataThanItHasAcknowledgedIsToBeRebuilt() {
        a.metrics = "raft_peer_lost_entries{peer=\"b\"} 0\nraft_peer_lost_entries{peer=\"c\"} 5";

        assertOnly(Problem.DATA_LOST, "c (c) has lost entries that it had acknowledged");
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, http://127.0.0.1:2379",
        "::1, http://localhost:2379",
        "Host.Example, https://host.example:2379",
        "second, unix://socket http://first:2379 http://second:2379"
    })
    void aMemberThatIsDownIsReportedOnceHoweverItsEndpointIsSpelled(String host, String clientUrls) {
        c.isDown = true;
        c.host = host;
        c.clientUrls = List.of(clientUrls.split(" "));

        assertOnly(Problem.MEMBER_DOWN, "c (c) is down");
    }

    @Test
    void aSharedClientUrlIsNobodysAddress() {
        all.forEach(each -> each.clientUrls = List.of("http://" + each.name + ":2379", "http://balancer:2379"));
        c.host = "balancer";
        c.cluster = 2;

        assertThat(findings())
                .filteredOn(finding -> finding.problem() == Problem.OTHER_CLUSTER)
                .singleElement()
                .satisfies(finding -> assertThat(finding.remedy()).doesNotContain("--rebuild-from-peers"));
    }

    @Test
    void aLostMajorityComesBeforeItsMembersAndNamesTheSurvivor() {
        a.isDown = true;
        b.isDown = true;
        c.leader = 0;

        assertThat(problems()).containsExactly(Problem.NO_MAJORITY, Problem.MEMBER_DOWN, Problem.MEMBER_DOWN);
        assertThat(findings().getFirst().remedy()).contains("kvutl recover", "restart only c (", "--force-new-cluster");
        assertThat(findings()).noneMatch(finding -> finding.remedy().contains("--rebuild-from-peers"));
    }

    @Test
    void membersThatOnlyThisClientCannotReachAreNoLostMajority() {
        b.isDown = true;
        c.isDown = true;

        assertThat(problems()).containsOnly(Problem.MEMBER_DOWN);
    }

    @Test
    void aFollowerThatWorksCannotTellThatTheOthersAreDown() {
        a.isDown = true;
        b.isDown = true;

        assertThat(findings()).hasSize(2).allMatch(finding -> finding.cause().contains("although the cluster works"));
    }

    @Test
    void aMemberWithoutALeaderIsDistinguishedFromAClusterWithoutOne() {
        c.leader = 0;
        assertOnly(Problem.NO_LEADER, "c (c) runs, but cannot serve clients");

        all.forEach(each -> each.leader = 0);
        assertOnly(Problem.NO_LEADER, "the cluster has no working leader");
    }

    @Test
    void serversThatRefuseTheUserAreNotReportedAsDown() {
        all.forEach(each -> each.isDown = true);
        assertOnly(Problem.NO_ANSWER, "no server answers");

        a.metrics = "etcd_server_has_leader 1";
        assertOnly(Problem.NO_ANSWER, "the servers run");

        a.metrics = "etcd_server_has_leader 0";
        assertOnly(Problem.NO_MAJORITY, "have no leader");
    }

    @Test
    void serversThatWaitForTheirPlaceAreNotReportedAsDown() {
        all.forEach(each -> each.isDown = true);
        b.failure = ClusterFacts.Silence.WAITING + "no cluster found; start [c]";

        assertOnly(Problem.NO_ANSWER, "the server at b:2379 runs, but is not a member yet: no cluster found");
        assertThat(findings().getFirst().remedy()).doesNotContain("--endpoints");
    }

    @Test
    void aServerOfAnotherClusterIsReportedInPlaceOfTheMemberAtItsAddress() {
        c.cluster = 2;

        assertThat(problems()).containsExactly(Problem.OTHER_CLUSTER);
    }

    @Test
    void formerMembersThatReturnAreToBeStoppedAndTheRecoveredOneIsKept() {
        c.cluster = 2;
        c.revision = 1_800_000_000_000_000L;

        assertThat(findings())
                .singleElement()
                .extracting(Finding::remedy)
                .asString()
                .contains("keep that server", "Stop the former members")
                .doesNotContain("rebuild");
    }

    @Test
    void anAlarmIsReportedOnceAndAFullDiskIsNoAlarm() {
        all.forEach(each -> each.errors = List.of("memberID:11  alarm:NOSPACE "));
        assertOnly(Problem.ALARM, "the store of b (b) has reached its quota");

        all.forEach(each -> each.errors = List.of());
        b.errors = List.of("ALARM NOSPACE: the disk has 3 MiB left. Free some space");
        b.metrics = "raftkv_disk_free_bytes 3e6\ngrpc_server_handled_total{grpc_code=\"ResourceExhausted\"} 7";
        assertOnly(Problem.DISK_FULL, "the disk of b (b) is full");
    }

    @Test
    void aFullMemberThatIsBehindIsNotHelpedByDeletions() {
        b.errors = List.of("ALARM NOSPACE: the disk has 3 MiB left. Free some space", "107 entries behind the leader");

        assertThat(findings().getFirst().remedy()).contains("enlarge the disk").doesNotContain("'kvctl compaction");
    }

    @Test
    void aFullMemberThatCannotCheckALoginIsNotAProblemOfTheNetwork() {
        a.metrics = "raft_peer_silence_seconds{peer=\"c\"} 0.05";
        c.isDown = true;
        c.failure = "etcdserver: request timed out, waiting for the applied index took too long";
        c.metrics = "raftkv_disk_free_bytes 4.6e7";

        assertThat(problems()).containsExactly(Problem.DISK_FULL, Problem.MEMBER_BEHIND);
        assertThat(findings().getFirst().cause()).startsWith("the disk of c (c) is full");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void adviceForADiskNamesTheKeyspaceThatFillsIt(boolean isFull) {
        b.errors = isFull ? List.of("ALARM NOSPACE: the disk has 3 MiB left. Free some space") : List.of();
        b.metrics = "raftkv_disk_free_bytes 3e6\nraftkv_db_bytes 2e7\nraftkv_keyspace_db_bytes{keyspace=\"small\"} 1e7";
        assertThat(findings().getFirst().remedy()).contains("'kvctl compaction").doesNotContain("keyspace");

        b.metrics +=
                "\nraftkv_keyspace_db_bytes{keyspace=\"events\"} 9e7\nraftkv_keyspace_db_bytes{keyspace=\"jobs\"} 3e7";
        assertThat(findings().getFirst().remedy())
                .contains("'kvctl --keyspace events compaction", "'kvctl --keyspace events endpoint status");
    }

    @Test
    void adviceForADiskGuessesNoKeyspaceIfTheirSizesAreUnknown() {
        b.errors = List.of("ALARM NOSPACE: the disk has 3 MiB left. Free some space");

        assertThat(findings().getFirst().remedy()).contains("'kvctl --keyspace NAME compaction");
    }

    @Test
    void anUnknownErrorIsPassedOn() {
        b.errors = List.of("something new");

        assertOnly(Problem.SERVER_ERROR, "something new");
    }

    @Test
    void aSmallDiskThatIsMostlyEmptyHasEnoughSpace() {
        b.metrics = "raftkv_disk_free_bytes 5e8\nraftkv_disk_size_bytes 6e8";
        assertThat(findings()).isEmpty();

        b.metrics = "raftkv_disk_free_bytes 5e8\nraftkv_disk_size_bytes 6e10";
        assertOnly(Problem.LITTLE_SPACE, "500 MB");
    }

    @Test
    void aSlowDiskComesBeforeTheLagThatItCauses() {
        c.earlierMetrics = forces(1000, 1000);
        c.metrics = forces(1001, 1010);
        c.applied = 60;

        assertThat(problems()).containsExactly(Problem.SLOW_DISK, Problem.MEMBER_BEHIND);
    }

    @Test
    void neitherOutliersNorThePastMakeADiskSlow() {
        b.earlierMetrics = forces(100, 100);
        b.metrics = forces(100, 101);
        c.earlierMetrics = forces(0, 100);
        c.metrics = forces(10, 110);

        assertThat(findings()).isEmpty();
    }

    @Test
    void onlyCurrentRefusalsCount() {
        var refusals = "raft_transport_refused_streams_total{reason=\"tls\"} %d\n"
                + "grpc_server_handled_total{grpc_code=\"ResourceExhausted\"} %<d";
        a.earlierMetrics = refusals.formatted(5);
        a.metrics = refusals.formatted(5);
        assertThat(findings()).isEmpty();

        a.metrics = refusals.formatted(6);
        assertThat(problems()).containsExactly(Problem.PEER_REFUSED, Problem.OVERLOAD);
    }

    @Test
    void clientsThatWereJustDisconnectedForTheirMemoryAreReported() {
        a.earlierMetrics = "raftkv_client_evictions_total 2";
        a.metrics = "raftkv_client_evictions_total 5";

        assertOnly(Problem.OVERLOAD, "closed 3 connections of clients that did not read");
    }

    @Test
    void clientThatWasDisconnectedEarlierIsANote() {
        a.earlierMetrics = "raftkv_client_evictions_total 1";
        a.metrics = a.earlierMetrics;

        assertOnly(Problem.LOAD, "since it started, closed the connection of a client");
    }

    @Test
    void anExpiredCertificateComesBeforeTheSilenceThatItCauses() {
        c.isDown = true;
        certificates.put(c.endpoint(), new ClusterFacts.Validity(NOW.minus(Duration.ofDays(365)), NOW.minusSeconds(1)));

        assertThat(problems()).containsExactly(Problem.CERTIFICATE_INVALID, Problem.MEMBER_DOWN);
    }

    @Test
    void aCertificateExpiresSoonInProportionToItsLifetime() {
        var until = NOW.plus(Duration.ofDays(1));
        c.metrics = "raftkv_certificate_expiry_timestamp_seconds{port=\"client\"} " + until.getEpochSecond()
                + "\nraftkv_certificate_start_timestamp_seconds{port=\"client\"} "
                + NOW.minus(Duration.ofDays(1)).getEpochSecond();
        certificates.put(c.endpoint(), new ClusterFacts.Validity(NOW.minus(Duration.ofDays(1)), until));
        assertThat(findings()).isEmpty();

        certificates.put(c.endpoint(), new ClusterFacts.Validity(NOW.minus(Duration.ofDays(365)), until));
        assertOnly(Problem.CERTIFICATE_EXPIRES, "expires on 2030-01-02");
    }

    @Test
    void renewedFilesThatCannotBeUsedAreNamedBeforeARestart() {
        c.metrics = "raftkv_tls_files_usable{port=\"peer\"} 1";
        assertThat(findings()).isEmpty();

        c.metrics = "raftkv_tls_files_usable{port=\"peer\"} 0";
        assertOnly(Problem.TLS_FILES_UNUSABLE, "for its peer port");
    }

    @Test
    void aPeerCertificateIsJudgedByItsOwnLifetime() {
        var peer = "raftkv_certificate_expiry_timestamp_seconds{port=\"peer\"} "
                + NOW.plus(Duration.ofDays(1)).getEpochSecond()
                + "\nraftkv_certificate_start_timestamp_seconds{port=\"peer\"} ";
        c.metrics = peer + NOW.minus(Duration.ofDays(1)).getEpochSecond();
        assertThat(findings()).isEmpty();

        certificates.put(c.endpoint(), new ClusterFacts.Validity(NOW, NOW.plus(Duration.ofDays(1))));
        c.metrics = peer + NOW.minus(Duration.ofDays(365)).getEpochSecond();
        assertOnly(Problem.CERTIFICATE_EXPIRES, "shows to other members expires on 2030-01-02");
    }

    @Test
    void theWrongClockIsTheOneThatDiffersFromMostOthers() {
        var offset = "raftkv_peer_clock_offset_seconds{peer=\"%s\"} %s\n";
        a.metrics = offset.formatted("c", 30) + offset.formatted("b", 0);
        b.metrics = offset.formatted("c", 30) + offset.formatted("a", 0);
        c.metrics = offset.formatted("a", -30) + offset.formatted("b", -30);

        assertOnly(Problem.CLOCK, "the clock of c (c) is 30.0 s ahead of that of a (a), b (b)");
    }

    @Test
    void versionsAreComparedAsNumbers() {
        all.forEach(each -> each.metrics = "raftkv_build_info{version=\"0.10.0\"} 1");
        b.metrics = "raftkv_build_info{version=\"0.9.0\"} 1";
        assertOnly(Problem.VERSIONS_DIFFER, "the version of b (b) is behind");

        b.metrics = "raftkv_build_info{version=\"0.10.0-SNAPSHOT\"} 1";
        assertOnly(Problem.VERSIONS_DIFFER, "the version of b (b) is behind");
    }

    @Test
    void buildsOfOneVersionAreDistinguishedByTheirCommits() {
        all.forEach(each -> each.metrics = "raftkv_build_info{version=\"1.0\",commit=\"abc\"} 1");
        b.metrics = "raftkv_build_info{version=\"1.0\",commit=\"def\"} 1";
        assertOnly(Problem.VERSIONS_DIFFER, "def on b (b)");

        b.metrics = "raftkv_build_info{version=\"1.0\"} 1";
        assertOnly(Problem.VERSIONS_DIFFER, "the version of b (b) is behind");
    }

    @Test
    void flagsAndNamesThatDoNotFitAreNamed() {
        all.forEach(each -> each.metrics = "raftkv_setting_info{flag=\"max-txn-ops\",value=\"128\"} 1");
        c.metrics = "raftkv_setting_info{flag=\"max-txn-ops\",value=\"5\"} 1";
        assertOnly(Problem.FLAGS_DIFFER, "--max-txn-ops differs: 5 on c (c); 128 on a (a), b (b)");

        c.metrics = "";
        c.name = "a";
        assertOnly(Problem.DUPLICATE_NAME, "2 members have the name a");
    }

    @Test
    void hashesAreOnlyComparedAfterTheSameCompaction() {
        all.forEach(each -> hashes.put(each.id, new HashKvResult(each.header(), 1, 5, 10)));
        hashes.put(c.id, new HashKvResult(c.header(), 2, 6, 10));
        assertThat(findings()).isEmpty();

        hashes.put(c.id, new HashKvResult(c.header(), 2, 5, 10));
        assertOnly(Problem.DATA_DIFFERS, "hash 2 on c (c)");
    }

    @Test
    void frequentLeaderChangesAreReported() {
        a.metrics = "etcd_server_leader_changes_seen_total 12";
        assertOnly(Problem.LEADER_CHANGES, "11 times since a (a) started 60 min ago");
    }

    @Test
    void theBusiestClientIsAProblemOnlyIfItsRateOnAllMembersIsHighAndDominates() {
        var rates = "raftkv_client_requests_per_second{address=\"10.0.0.9\",user=\"x\\\"}, y\"} %d\n"
                + "raftkv_requests_per_second %d";
        all.forEach(each -> each.metrics = rates.formatted(400, 4000));
        assertOnly(Problem.LOAD, "user x\"}, y at 10.0.0.9 makes 1200 requests a second, 10 % of all");

        all.forEach(each -> each.metrics = rates.formatted(400, 400));
        assertOnly(Problem.RUNAWAY_CLIENT, "100 % of all");
    }

    @ParameterizedTest
    @CsvSource({"'', the client", "events/, the client", "events/shop, user shop"})
    void theBusiestClientIsNamedWithItsKeyspace(String label, String name) {
        a.metrics =
                "raftkv_client_requests_per_second{address=\"10.0.0.9\",keyspace=\"events\",user=\"" + label + "\"} 50";

        assertOnly(Problem.LOAD, name + " at 10.0.0.9 in keyspace events makes 50 requests");
    }

    @Test
    void replicaOfAKeyspaceThatIsBehindIsNamed() {
        a.metrics = "raftkv_keyspace_behind_entries{keyspace=\"events\"} 0";
        b.metrics = "raftkv_keyspace_behind_entries{keyspace=\"events\"} 110";

        assertOnly(Problem.MEMBER_BEHIND, "the keyspace events has a replica on b (");
        assertThat(findings().getFirst().cause()).endsWith("is 110 entries behind the leader");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ready", "degraded"})
    void keyspaceWithoutARunningReplicaIsNamedAlthoughNoMajorityCanRecordThat(String condition) {
        a.metrics = "raftkv_keyspace_condition{keyspace=\"solo\",condition=\"" + condition + "\"} 1";
        a.leader = 0;
        b.isDown = true;
        c.isDown = true;

        assertThat(findings())
                .map(Finding::cause)
                .contains("the keyspace solo has no replica on any machine that answers");
    }

    @Test
    void watchesAndLeasesAreAProblemOnlyNearTheirLimits() {
        all.forEach(each -> each.metrics = "raftkv_leases 5000");
        assertOnly(Problem.LOAD, "5000 leases");

        all.forEach(each -> each.metrics = "");
        b.metrics = "raftkv_watches 25000";
        assertOnly(Problem.NEAR_LIMIT, "25000 watches");
    }

    @Test
    void aFailedBackupIsNotedWithItsMemberAndKeyspace() {
        b.metrics = "raftkv_backups_failed_total 0\nraftkv_keyspace_backups_failed_total{keyspace=\"events\"} 2";

        assertOnly(
                Problem.BACKUP, "b (b) has, since it started, failed to send a current backup of the keyspace events");
    }

    @Test
    void migrationThatWaitsForSpaceIsReported() {
        b.metrics = "raftkv_migration_needed_bytes 0\nraftkv_keyspace_migration_needed_bytes{keyspace=\"events\"} 9e7";

        assertOnly(Problem.LITTLE_SPACE, "keyspace events cannot migrate to a faster format without 90 MB");
    }

    @Test
    void aMissingBackupIsNotedOnlyIfNoMemberCanHaveSentItInTheLastDay() {
        for (var each : all) {
            each.metrics = "raftkv_backups_sent_total " + (each.equals(b) ? 1 : 0)
                    + "\nraftkv_keyspace_backups_sent_total{keyspace=\"events\"} 0";
            each.hoursUp = 27;
        }
        assertOnly(Problem.BACKUP, "sent a backup of the keyspace events");

        c.hoursUp = 25;
        assertThat(findings()).isEmpty();

        c.hoursUp = 27;
        c.metrics = "";
        assertThat(findings()).isEmpty();

        c.isDown = true;
        assertThat(problems()).doesNotContain(Problem.BACKUP);
    }

    private static String forces(int fast, int total) {
        return FORCES + "{le=\"0.128\"} " + fast + "\n" + FORCES + "{le=\"+Inf\"} " + total;
    }

    private void assertOnly(Problem problem, String partOfCause) {
        assertThat(problems()).containsExactly(problem);
        assertThat(findings().getFirst().cause()).contains(partOfCause);
    }

    private List<Problem> problems() {
        return findings().stream().map(Finding::problem).toList();
    }

    private List<Finding> findings() {
        var servers = new ArrayList<ServerFacts>();
        var strangers = new ArrayList<ServerFacts>();
        var silent = new ArrayList<ClusterFacts.Silence>();
        for (var draft : all) {
            if (draft.isDown) {
                silent.add(new ClusterFacts.Silence(draft.endpoint(), draft.failure, Metrics.parse(draft.metrics)));
            } else {
                (draft.cluster == 1 ? servers : strangers).add(draft.server());
            }
        }
        var members = Stream.of(a, b, c).map(Draft::member).toList();
        var facts = new ClusterFacts(NOW, members, servers, strangers, silent, certificates, hashes, List.of());
        return new Report("", new Diagnosis(facts).findings(1000)).findings();
    }

    private static final class Draft {
        private final long id;
        private String host;
        private List<String> clientUrls;
        private String name;
        private boolean isDown;
        private boolean hasMetrics = true;
        private String failure = "refused";
        private long cluster = 1;
        private long leader = 0xa;
        private long revision = 10;
        private long applied = 100;
        private int hoursUp = 1;
        private List<String> errors = List.of();
        private String earlierMetrics = "";
        private String metrics = "";

        Draft(long id, String name) {
            this.id = id;
            this.host = name;
            this.name = name;
            this.clientUrls = List.of("http://" + name + ":2379");
        }

        Endpoint endpoint() {
            return new Endpoint(host, 2379);
        }

        Header header() {
            return new Header(cluster, id, revision, 2);
        }

        Member member() {
            return new Member(id, name, List.of("http://" + host + ":2380"), clientUrls, Member.Role.VOTER);
        }

        ServerFacts server() {
            var status = new MemberStatus(
                    header(), "3.7.0", 1, 1, leader, 2, applied, applied, Member.Role.VOTER, errors, "", 0, "");
            String start = "process_start_time_seconds " + (NOW.getEpochSecond() - 3600L * hoursUp) + "\n";
            return new ServerFacts(
                    endpoint(),
                    status,
                    status,
                    Metrics.parse(start + earlierMetrics),
                    hasMetrics ? Metrics.parse(start + metrics) : Metrics.NONE,
                    "");
        }
    }
}
