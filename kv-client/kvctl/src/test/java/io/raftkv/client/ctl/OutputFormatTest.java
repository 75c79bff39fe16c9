package io.raftkv.client.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.Alarm;
import io.raftkv.client.AlarmList;
import io.raftkv.client.DeleteResult;
import io.raftkv.client.Endpoint;
import io.raftkv.client.GetResult;
import io.raftkv.client.HashKvResult;
import io.raftkv.client.Header;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.LeaseGrantResult;
import io.raftkv.client.LeaseKeepAliveResult;
import io.raftkv.client.LeaseListResult;
import io.raftkv.client.LeaseRevokeResult;
import io.raftkv.client.LeaseTimeToLiveResult;
import io.raftkv.client.Member;
import io.raftkv.client.MemberList;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.Names;
import io.raftkv.client.Permission;
import io.raftkv.client.Permissions;
import io.raftkv.client.PutResult;
import io.raftkv.client.TxnResult;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.WatchEvents;
import io.raftkv.client.ctl.format.ByteFormat;
import io.raftkv.client.ctl.format.EndpointHash;
import io.raftkv.client.ctl.format.EndpointHealth;
import io.raftkv.client.ctl.format.EndpointStatus;
import io.raftkv.client.ctl.format.FieldsFormat;
import io.raftkv.client.ctl.format.JsonFormat;
import io.raftkv.client.ctl.format.OutputFormat;
import io.raftkv.client.ctl.format.SimpleFormat;
import io.raftkv.client.ctl.format.TableFormat;
import io.raftkv.common.command.Sizes;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Compares the output character by character. Where etcdctl has the same command, the expected text is its output for the
 * same data: that of etcdctl 3.7 for watches, leases and fields, otherwise that of 3.4.
 */
class OutputFormatTest {
    private static final Header HEADER =
            new Header(Long.parseUnsignedLong("16128400632968936350"), 0xec1314ea52838568L, 4, 2);
    private static final String JSON_HEADER =
            "\"cluster_id\":16128400632968936350,\"member_id\":17010963214147749224,\"revision\":4,\"raft_term\":2";
    private static final String HEADER_FIELDS = """
            "ClusterID" : 16128400632968936350
            "MemberID" : 17010963214147749224
            "Revision" : 4
            "RaftTerm" : 2
            """;
    private static final KeyValue FOO = pair("foo", "baz", 2, 3, 2);
    private static final KeyValue FOO2 = pair("foo2", "x y", 4, 4, 1);

    private static final WatchEvents EVENTS = new WatchEvents(
            HEADER,
            List.of(
                    new WatchEvent(WatchEvent.Type.PUT, FOO2, null),
                    new WatchEvent(WatchEvent.Type.DELETE, pair("foo", "", 0, 5, 0), FOO)));
    private static final long LEASE = 0x0a8257079fa1bc0cL;
    private static final LeaseTimeToLiveResult LEFT = new LeaseTimeToLiveResult(
            HEADER, LEASE, Duration.ofSeconds(48), Duration.ofSeconds(60), List.of(FOO.key(), FOO2.key()));

    private static final LeaseKeepAliveResult RENEWED = new LeaseKeepAliveResult(HEADER, LEASE, Duration.ofSeconds(60));

    private static final AlarmList ALARMS = new AlarmList(
            HEADER, List.of(new Alarm(0xec1314ea52838568L, Alarm.Type.NOSPACE), new Alarm(0, Alarm.Type.CORRUPT)));
    private static final List<EndpointHash> HASHES =
            List.of(new EndpointHash(new Endpoint("127.0.0.1", 2379), new HashKvResult(HEADER, 4_037_650_876L, -1, 4)));

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    private final OutputFormat simple = new SimpleFormat(out, ByteFormat.RAW);
    private final OutputFormat table = new TableFormat(out, ByteFormat.RAW);
    private final OutputFormat json = new JsonFormat(out, ByteFormat.RAW);
    private final OutputFormat fields = new FieldsFormat(out, ByteFormat.RAW);

    @Test
    void simpleGetPrintsALineForTheKeyAndOneForTheValue() {
        simple.get(new GetResult(HEADER, List.of(FOO, FOO2), false, 2), OutputFormat.Shown.PAIRS);
        assertThat(printed()).isEqualTo("foo\nbaz\nfoo2\nx y\n");
    }

    @Test
    void valuesOrTheCountCanBePrintedAlone() {
        var result = new GetResult(HEADER, List.of(FOO, FOO2), false, 2);
        simple.get(result, OutputFormat.Shown.VALUES);
        simple.get(result, OutputFormat.Shown.COUNT);
        assertThat(printed()).isEqualTo("baz\nx y\n2\n");
    }

    @Test
    void bytesThatAreNoTextArePrintedAsTheyAreOrInHexadecimal() {
        var binary = new KeyValue(ByteString.copyFrom(new byte[] {-1, 0}), ByteString.copyFromUtf8("ab"), 1, 1, 1, 0);
        var result = new GetResult(HEADER, List.of(binary), false, 1);
        simple.get(result, OutputFormat.Shown.PAIRS);
        assertThat(bytes.toByteArray()).containsExactly(-1, 0, '\n', 'a', 'b', '\n');

        bytes.reset();
        new SimpleFormat(out, ByteFormat.HEX).get(result, OutputFormat.Shown.PAIRS);
        assertThat(printed()).isEqualTo("\\xff\\x00\n\\x61\\x62\n");
    }

    /** As etcdctl 3.7 prints them. */
    @Test
    void simpleRolePrintsWhatItMayReadThenWhatItMayWrite() {
        simple.role(
                "r",
                new Permissions(
                        HEADER,
                        List.of(
                                new Permission(Permission.Type.READ, KeyRange.prefix("/x/")),
                                new Permission(Permission.Type.READWRITE, KeyRange.of("foo")),
                                new Permission(Permission.Type.WRITE, KeyRange.from(ByteString.copyFromUtf8("z"))))));
        simple.user("u", new Names(HEADER, List.of("r", "s")));
        simple.user("v", new Names(HEADER, List.of()));
        assertThat(printed()).isEqualTo("""
                Role r
                KV Read:
                \t[/x/, /x0) (prefix /x/)
                \tfoo
                KV Write:
                \tfoo
                \t[z, <open ended>
                User: u
                Roles: r s
                User: v
                Roles:
                """);
    }

    @Test
    void simplePutAndDeletePrintTheResultThenWhatWasThere() {
        simple.put(new PutResult(HEADER, FOO));
        simple.delete(new DeleteResult(HEADER, 1, List.of(FOO2)));
        simple.delete(new DeleteResult(HEADER, 0, List.of()));
        assertThat(printed()).isEqualTo("OK\nfoo\nbaz\n1\nfoo2\nx y\n0\n");
    }

    @Test
    void simpleTransactionPrintsTheBranchAndEachResultAfterAnEmptyLine() {
        simple.txn(new TxnResult(
                HEADER,
                true,
                List.of(
                        new GetResult(HEADER, List.of(FOO), false, 1),
                        new PutResult(HEADER, null),
                        new DeleteResult(HEADER, 1, List.of(pair("a", "", 9, 9, 1))))));
        assertThat(printed()).isEqualTo("SUCCESS\n\nfoo\nbaz\n\nOK\n\n1\na\n\n");
    }

    @Test
    void alarmsAreNamedWithTheirMembers() {
        simple.alarms(ALARMS);
        assertThat(printed()).isEqualTo("memberID:17010963214147749224 alarm:NOSPACE\nmemberID:0 alarm:CORRUPT\n");
        bytes.reset();
        json.alarms(ALARMS);
        assertThat(printed())
                .isEqualTo("{\"header\":{" + JSON_HEADER + "},\"alarms\":[{\"memberID\":17010963214147749224,"
                        + "\"alarm\":1},{\"alarm\":2}]}\n");
        bytes.reset();
        fields.alarms(ALARMS);
        assertThat(printed()).isEqualTo(HEADER_FIELDS + """
                "MemberID" : 17010963214147749224
                "AlarmType" : NOSPACE

                "MemberID" : 0
                "AlarmType" : CORRUPT

                """);
    }

    @Test
    void hashesAreUnsignedAndHaveTheirRevision() {
        simple.hashes(HASHES);
        assertThat(printed()).isEqualTo("127.0.0.1:2379, 4037650876, 4\n");
        bytes.reset();
        json.hashes(HASHES);
        assertThat(printed())
                .isEqualTo("[{\"Endpoint\":\"127.0.0.1:2379\",\"HashKV\":{\"header\":{" + JSON_HEADER
                        + "},\"hash\":4037650876,\"compact_revision\":-1,\"hash_revision\":4}}]\n");
        bytes.reset();
        fields.hashes(HASHES);
        assertThat(printed()).isEqualTo(HEADER_FIELDS + """
                "Endpoint" : "127.0.0.1:2379"
                "Hash" : 4037650876
                "HashRevision" : 4

                """);
    }

    @Test
    void simpleEventsPrintTheTypeThenThePairBeforeThenTheNewOne() {
        simple.events(EVENTS);
        assertThat(printed()).isEqualTo("PUT\nfoo2\nx y\nDELETE\nfoo\nbaz\nfoo\n\n");
    }

    @Test
    void jsonEventsHaveTheFieldsOfAWatchResponse() {
        json.events(EVENTS);
        assertThat(printed()).isEqualTo("""
                {"Header":{"cluster_id":16128400632968936350,"member_id":17010963214147749224,"revision":4,"raft_term":2},\
                "Events":[{"kv":{"key":"Zm9vMg==","create_revision":4,"mod_revision":4,"version":1,"value":"eCB5"}},\
                {"type":1,"kv":{"key":"Zm9v","mod_revision":5},\
                "prev_kv":{"key":"Zm9v","create_revision":2,"mod_revision":3,"version":2,"value":"YmF6"}}],\
                "CompactRevision":0,"Canceled":false,"Created":false,"CancelReason":""}
                """);
    }

    @Test
    void leasesAreHexadecimalWithSixteenDigits() {
        simple.granted(new LeaseGrantResult(HEADER, LEASE, Duration.ofSeconds(60)));
        simple.keptAlive(RENEWED);
        simple.timeToLive(LEFT, true);
        simple.timeToLive(LEFT, false);
        simple.timeToLive(new LeaseTimeToLiveResult(HEADER, LEASE, null, Duration.ZERO, List.of()), true);
        simple.leases(new LeaseListResult(HEADER, List.of(LEASE)));
        simple.revoked(LEASE, new LeaseRevokeResult(HEADER));
        simple.ended(LEASE);
        assertThat(printed()).isEqualTo("""
                lease 0a8257079fa1bc0c granted with TTL(60s)
                lease 0a8257079fa1bc0c keepalived with TTL(60)
                lease 0a8257079fa1bc0c granted with TTL(60s), remaining(48s), attached keys([foo foo2])
                lease 0a8257079fa1bc0c granted with TTL(60s), remaining(48s)
                lease 0a8257079fa1bc0c already expired
                found 1 leases
                0a8257079fa1bc0c
                lease 0a8257079fa1bc0c revoked
                lease 0a8257079fa1bc0c expired or revoked.
                """);
    }

    @Test
    void jsonLeasesHaveEtcdctlsFields() {
        json.granted(new LeaseGrantResult(HEADER, 7, Duration.ofSeconds(60)));
        json.timeToLive(LEFT, true);
        json.timeToLive(LEFT, false);
        json.keptAlive(RENEWED);
        json.leases(new LeaseListResult(HEADER, List.of(7L)));
        json.leases(new LeaseListResult(HEADER, List.of()));
        json.revoked(LEASE, new LeaseRevokeResult(HEADER));
        json.ended(LEASE);
        assertThat(printed().replace(JSON_HEADER, "HEADER")).isEqualTo("""
                {HEADER,"ID":7,"TTL":60,"Error":""}
                {HEADER,"id":757263377606229004,"ttl":48,"granted-ttl":60,"keys":["Zm9v","Zm9vMg=="]}
                {HEADER,"id":757263377606229004,"ttl":48,"granted-ttl":60,"keys":null}
                {HEADER,"ID":757263377606229004,"TTL":60}
                {HEADER,"leases":[{"id":7}]}
                {HEADER,"leases":[]}
                {"header":{HEADER}}
                """);
    }

    @Test
    void fieldsArePrintedOnALineEach() {
        fields.get(new GetResult(HEADER, List.of(FOO), false, 1), OutputFormat.Shown.PAIRS);
        fields.delete(new DeleteResult(HEADER, 1, List.of(FOO)));
        fields.timeToLive(LEFT, true);
        fields.timeToLive(new LeaseTimeToLiveResult(HEADER, 7, null, Duration.ZERO, List.of()), true);
        assertThat(printed().replace(HEADER_FIELDS, "HEADER\n")).isEqualTo("""
                HEADER
                "Key" : "foo"
                "CreateRevision" : 2
                "ModRevision" : 3
                "Version" : 2
                "Value" : "baz"
                "Lease" : 0
                "More" : false
                "Count" : 1
                HEADER
                "Deleted" : 1
                "PrevKey" : "foo"
                "PrevCreateRevision" : 2
                "PrevModRevision" : 3
                "PrevVersion" : 2
                "PrevValue" : "baz"
                "PrevLease" : 0
                HEADER
                "ID" : 757263377606229004
                "TTL" : 48
                "GrantedTTL" : 60
                "Key" : "foo"
                "Key" : "foo2"
                HEADER
                "ID" : 7
                "TTL" : -1
                "GrantedTTL" : 0
                """);
    }

    @Test
    void eventsAsFieldsHaveAType() {
        fields.events(new WatchEvents(HEADER, EVENTS.events().subList(0, 1)));
        assertThat(printed()).isEqualTo(HEADER_FIELDS + """
                "Type" : PUT
                "Key" : "foo2"
                "CreateRevision" : 4
                "ModRevision" : 4
                "Version" : 1
                "Value" : "x y"
                "Lease" : 0
                """);
    }

    @Test
    void fieldsEscapeWhatDoesNotFitOnALine() {
        var text = pair("a \"b\"\n\\\u0001", "gr\u00FCn", 1, 1, 1);
        var binary = new KeyValue(ByteString.copyFrom(new byte[] {-1, 0, 'a'}), ByteString.EMPTY, 1, 1, 1, 0);
        fields.get(new GetResult(HEADER, List.of(text, binary), false, 2), OutputFormat.Shown.PAIRS);
        assertThat(printed().lines().filter(line -> line.matches("\"(Key|Value).*")))
                .containsExactly(
                        "\"Key\" : \"a \\\"b\\\"\\n\\\\\\x01\"",
                        "\"Value\" : \"gr\u00FCn\"",
                        "\"Key\" : \"\\xff\\x00a\"",
                        "\"Value\" : \"\"");
    }

    @Test
    void jsonGetHasBase64AndLeavesOutWhatIsZero() {
        json.get(new GetResult(HEADER, List.of(FOO), true, 2), OutputFormat.Shown.PAIRS);
        json.get(new GetResult(HEADER, List.of(), false, 0), OutputFormat.Shown.PAIRS);
        assertThat(printed()).isEqualTo("""
                {"header":{"cluster_id":16128400632968936350,"member_id":17010963214147749224,"revision":4,"raft_term":2},\
                "kvs":[{"key":"Zm9v","create_revision":2,"mod_revision":3,"version":2,"value":"YmF6"}],"more":true,"count":2}
                {"header":{"cluster_id":16128400632968936350,"member_id":17010963214147749224,"revision":4,"raft_term":2}}
                """);
    }

    @Test
    void jsonTransactionNamesTheKindOfEachResult() {
        var inner = new Header(0, 0, 14, 0);
        json.txn(new TxnResult(
                new Header(1, 2, 14, 2),
                true,
                List.of(
                        new GetResult(inner, List.of(), false, 0),
                        new DeleteResult(inner, 1, List.of(FOO)),
                        new PutResult(inner, FOO))));
        assertThat(printed()).isEqualTo("""
                {"header":{"cluster_id":1,"member_id":2,"revision":14,"raft_term":2},"succeeded":true,"responses":[\
                {"Response":{"ResponseRange":{"header":{"revision":14}}}},\
                {"Response":{"ResponseDeleteRange":{"header":{"revision":14},"deleted":1,"prev_kvs":[\
                {"key":"Zm9v","create_revision":2,"mod_revision":3,"version":2,"value":"YmF6"}]}}},\
                {"Response":{"ResponsePut":{"header":{"revision":14},"prev_kv":\
                {"key":"Zm9v","create_revision":2,"mod_revision":3,"version":2,"value":"YmF6"}}}}]}
                """);
    }

    @Test
    void membersArePrintedInAllThreeWays() {
        var members = new MemberList(
                new Header(0, 1, 0, 2),
                List.of(
                        new Member(
                                0xec1314ea52838568L,
                                "s1",
                                List.of("http://127.0.0.1:41380"),
                                List.of("http://127.0.0.1:41379"),
                                Member.Role.VOTER),
                        new Member(0xabL, "", List.of("http://127.0.0.1:5"), List.of(), Member.Role.LEARNER)));
        table.members(members);
        simple.members(members);
        json.members(members);
        assertThat(printed()).isEqualTo("""
                +------------------+-----------+------+------------------------+------------------------+------------+
                |        ID        |  STATUS   | NAME |       PEER ADDRS       |      CLIENT ADDRS      | IS LEARNER |
                +------------------+-----------+------+------------------------+------------------------+------------+
                | ec1314ea52838568 |   started |   s1 | http://127.0.0.1:41380 | http://127.0.0.1:41379 |      false |
                |               ab | unstarted |      |     http://127.0.0.1:5 |                        |       true |
                +------------------+-----------+------+------------------------+------------------------+------------+
                ec1314ea52838568, started, s1, http://127.0.0.1:41380, http://127.0.0.1:41379, false
                ab, unstarted, , http://127.0.0.1:5, , true
                {"header":{"member_id":1,"raft_term":2},"members":[\
                {"ID":17010963214147749224,"name":"s1","peerURLs":["http://127.0.0.1:41380"],\
                "clientURLs":["http://127.0.0.1:41379"]},\
                {"ID":171,"peerURLs":["http://127.0.0.1:5"],"isLearner":true}]}
                """);
    }

    @Test
    void statusShowsServersThatAnsweredAndWhyOthersDidNot() {
        var status = new MemberStatus(
                HEADER,
                "3.4.23",
                20480,
                16384,
                0xec1314ea52838568L,
                2,
                13,
                13,
                Member.Role.VOTER,
                List.of(),
                "",
                0,
                "");
        List<EndpointStatus> statuses = List.of(
                new EndpointStatus.Answered(Endpoint.parse("127.0.0.1:41379"), status),
                new EndpointStatus.Failed(Endpoint.parse("127.0.0.1:1"), "no \"answer\""));
        table.status(statuses, OutputFormat.Columns.MAIN);
        simple.status(statuses, OutputFormat.Columns.MAIN);
        json.status(statuses, OutputFormat.Columns.MAIN);
        assertThat(printed()).isEqualTo("""
                +-----------------+------------------+---------+---------+-----------+------------+-----------+------------+--------------------+-------------+
                |    ENDPOINT     |        ID        | VERSION | DB SIZE | IS LEADER | IS LEARNER | RAFT TERM | RAFT INDEX | RAFT APPLIED INDEX |   ERRORS    |
                +-----------------+------------------+---------+---------+-----------+------------+-----------+------------+--------------------+-------------+
                | 127.0.0.1:41379 | ec1314ea52838568 |  3.4.23 |   20 kB |      true |      false |         2 |         13 |                 13 |             |
                |     127.0.0.1:1 |                  |         |         |           |            |           |            |                    | no "answer" |
                +-----------------+------------------+---------+---------+-----------+------------+-----------+------------+--------------------+-------------+
                127.0.0.1:41379, ec1314ea52838568, 3.4.23, 20 kB, true, false, 2, 13, 13,\s
                127.0.0.1:1, , , , , , , , , no "answer"
                [{"Endpoint":"127.0.0.1:41379","Status":{"header":{"cluster_id":16128400632968936350,\
                "member_id":17010963214147749224,"revision":4,"raft_term":2},"version":"3.4.23","dbSize":20480,\
                "leader":17010963214147749224,"raftIndex":13,"raftTerm":2,"raftAppliedIndex":13,"dbSizeInUse":16384,\
                "downgradeInfo":{}}},\
                {"Endpoint":"127.0.0.1:1","Error":"no \\"answer\\""}]
                """);
    }

    @Test
    void wholeStatusIsThatOfEtcdctl() {
        var status = new MemberStatus(
                HEADER,
                "3.7.4",
                20480,
                16384,
                0xec1314ea52838568L,
                2,
                4,
                4,
                Member.Role.VOTER,
                List.of(),
                "3.7.0",
                2_147_483_648L,
                "");
        List<EndpointStatus> statuses = List.of(new EndpointStatus.Answered(Endpoint.parse("127.0.0.1:2379"), status));
        simple.status(statuses, OutputFormat.Columns.ALL);
        json.status(statuses, OutputFormat.Columns.ALL);
        fields.status(statuses, OutputFormat.Columns.ALL);
        assertThat(printed()).isEqualTo("""
                127.0.0.1:2379, ec1314ea52838568, 3.7.4, 3.7.0, 20 kB, 16 kB, 20%, 2.1 GB, true, false, 2, 4, 4, , , false
                [{"Endpoint":"127.0.0.1:2379","Status":{"header":{"cluster_id":16128400632968936350,\
                "member_id":17010963214147749224,"revision":4,"raft_term":2},"version":"3.7.4","dbSize":20480,\
                "leader":17010963214147749224,"raftIndex":4,"raftTerm":2,"raftAppliedIndex":4,"dbSizeInUse":16384,\
                "storageVersion":"3.7.0","dbSizeQuota":2147483648,"downgradeInfo":{}}}]
                """ + HEADER_FIELDS + """
                "Version" : "3.7.4"
                "StorageVersion" : "3.7.0"
                "DBSize" : 20480
                "DBSizeInUse" : 16384
                "DBSizeQuota" : 2147483648
                "Leader" : 17010963214147749224
                "IsLearner" : false
                "RaftIndex" : 4
                "RaftAppliedIndex" : 4
                "Errors" : []
                "Endpoint" : "127.0.0.1:2379"
                "DowngradeTargetVersion" : ""
                "DowngradeEnabled" : false

                """);
    }

    @Test
    void healthIsPrintedWithTheTimeItTookAndTheProblem() {
        var checked = List.of(
                new EndpointHealth(Endpoint.parse("127.0.0.1:2379"), Duration.ofNanos(8_970_336), null),
                new EndpointHealth(Endpoint.parse("127.0.0.1:7"), Duration.ofNanos(1_000_412_470), "no answer"));
        simple.health(checked);
        json.health(checked);
        fields.health(checked);
        table.health(checked);
        assertThat(printed()).isEqualTo("""
                127.0.0.1:2379 is healthy: successfully committed proposal: took = 8.970336ms
                127.0.0.1:7 is unhealthy: failed to commit proposal: no answer
                [{"endpoint":"127.0.0.1:2379","health":true,"took":"8.970336ms"},\
                {"endpoint":"127.0.0.1:7","health":false,"took":"1.00041247s","error":"no answer"}]
                "Endpoint" : "127.0.0.1:2379"
                "Health" : true
                "Took" : 8.970336ms
                "Error" :\s

                "Endpoint" : "127.0.0.1:7"
                "Health" : false
                "Took" : 1.00041247s
                "Error" : no answer

                +----------------+--------+-------------+-----------+
                |    ENDPOINT    | HEALTH |    TOOK     |   ERROR   |
                +----------------+--------+-------------+-----------+
                | 127.0.0.1:2379 |   true |  8.970336ms |           |
                |    127.0.0.1:7 |  false | 1.00041247s | no answer |
                +----------------+--------+-------------+-----------+
                """);
    }

    @Test
    void pairsCanBeATable() {
        table.get(new GetResult(HEADER, List.of(FOO), false, 1), OutputFormat.Shown.PAIRS);
        assertThat(printed()).isEqualTo("""
                +-----+-------+-----------------+--------------+---------+-------+
                | KEY | VALUE | CREATE REVISION | MOD REVISION | VERSION | LEASE |
                +-----+-------+-----------------+--------------+---------+-------+
                | foo |   baz |               2 |            3 |       2 |     0 |
                +-----+-------+-----------------+--------------+---------+-------+
                """);
    }

    @Test
    void sizesHaveTwoDigitsAndADecimalUnit() {
        assertThat(List.of(0L, 9L, 999L, 1000L, 1_250_000L, 9_960_000L, 20_480L, 2_000_000_000L))
                .extracting(Sizes::of)
                .containsExactly("0 B", "9 B", "999 B", "1.0 kB", "1.3 MB", "10 MB", "20 kB", "2.0 GB");
    }

    private String printed() {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static KeyValue pair(String key, String value, long created, long modified, long version) {
        return new KeyValue(
                ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), created, modified, version, 0);
    }
}
