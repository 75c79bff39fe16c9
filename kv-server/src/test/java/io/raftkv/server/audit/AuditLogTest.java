package io.raftkv.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.ResponseOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.config.AuditSettings;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.observe.ClientIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {

    private static final ClientIdentity CLIENT = new ClientIdentity(null, "", "shop", "");

    @TempDir
    Path directory;

    @Test
    void changesLeavesOutReadsAlsoInTransactions() throws IOException {
        var reading = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(range("a")))
                .build();
        AuditedCall[] calls = {call("Range", range("a")), call("Txn", reading), call("Put", put("a"))};

        assertThat(recorded("changes", List.of(), calls))
                .singleElement()
                .asString()
                .contains("'Put'");
        assertThat(recorded("Range", List.of(), calls))
                .singleElement()
                .asString()
                .contains("'Range'");
        assertThat(recorded("all", List.of(), calls)).hasSize(3);
    }

    @Test
    void grantNamesItsTypeEvenIfThatIsTheDefault() throws IOException {
        var grant = AuthRoleGrantPermissionRequest.newBuilder()
                .setName("readers")
                .setPerm(Permission.newBuilder().setPermType(Permission.Type.READ))
                .build();

        assertThat(recorded("changes", List.of(), call("RoleGrantPermission", grant)))
                .singleElement()
                .asString()
                .contains("'permType':'READ'");
    }

    @Test
    void hugeTransactionGivesAShortLineThatStillHasItsWrites() throws IOException {
        var txn = TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(50_000, Compare.getDefaultInstance()))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("b")))
                .build();
        var response = TxnResponse.newBuilder()
                .setSucceeded(true)
                .addResponses(ResponseOp.getDefaultInstance())
                .build();
        var selected = List.of(new Interval(bytes("b"), bytes("c")));

        var lines = recorded(
                "changes", selected, new AuditedCall(CLIENT, "Txn", txn, response, "OK", ""), call("Txn", txn));

        assertThat(lines).allMatch(line -> line.length() < 50_000, "is short").hasSize(2);
        assertThat(lines.getFirst()).contains("{'method':'Put','key':'b'}", "'omitted':49000");
        assertThat(lines.getLast()).contains("'omitted':49001");
    }

    @Test
    void aCallIsRecordedIfItMayConcernASelectedKey() throws IOException {
        var selected = List.of(new Interval(bytes("b"), bytes("c")));

        var lines = recorded(
                "changes",
                selected,
                call("Put", put("a")),
                call("Put", put("b1")),
                call("Put", put("c")),
                call("DeleteRange", delete("a", "b")),
                call("DeleteRange", delete("\0", "\0")),
                call("LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(255).build()));

        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line).contains("'key':'b1'"),
                        line -> assertThat(line).contains("'range_end':'\\u0000'"),
                        line -> assertThat(line).contains("'ID':'ff'"));
    }

    @Test
    void aTransactionListsTheBranchThatWasExecutedOrBothIfUnknown() throws IOException {
        var txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(bytes("a")).setValue(bytes("secret")))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("b")))
                .addFailure(RequestOp.newBuilder().setRequestDeleteRange(delete("c", "d")))
                .build();
        var response = TxnResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(7))
                .addResponses(ResponseOp.newBuilder()
                        .setResponseDeleteRange(DeleteRangeResponse.newBuilder().setDeleted(2)))
                .build();

        var lines = recorded(
                "changes", List.of(), new AuditedCall(CLIENT, "Txn", txn, response, "OK", ""), call("Txn", txn));

        assertThat(lines.getFirst())
                .isEqualTo("{'time':'1970-01-01T00:00:00.000Z','certificate':'shop','address':'','method':'Txn',"
                        + "'request':{'operations':[{'method':'Compare','key':'a'},"
                        + "{'method':'DeleteRange','key':'c','range_end':'d','deleted':2}]},"
                        + "'outcome':'OK','revision':7,'succeeded':false}");
        assertThat(lines.getLast()).contains("'key':'b'", "'key':'c'").doesNotContain("secret");
    }

    @Test
    void noKeyCanBreakALineOrControlATerminal() throws IOException {
        var binary = PutRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[] {-1}))
                .build();

        var lines = recorded("all", List.of(), call("Put", put("ä\n\u001b\u009b\u202e")), call("Put", binary));

        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line).contains("'key':'ä\\n\\u001b\\u009b\\u202e'"),
                        line -> assertThat(line).contains("'key_base64':'/w=='"));
    }

    @Test
    void rotationKeepsTheLatestLinesInABoundedNumberOfFiles() throws IOException {
        var path = directory.resolve("audit");
        try (var log = open(new AuditSettings(path, 1_000, 2, Set.of("all"), List.of()))) {
            for (int i = 100; i < 200; i++) {
                log.record(call("Put", put("k" + i)));
            }
        }

        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("audit", "audit.1", "audit.2");
        var lines = new ArrayList<String>();
        for (var name : List.of("audit.2", "audit.1", "audit")) {
            assertThat(Files.size(directory.resolve(name))).isLessThanOrEqualTo(1_000);
            lines.addAll(Files.readAllLines(directory.resolve(name)));
        }
        assertThat(lines).isSorted().doesNotHaveDuplicates();
        assertThat(lines.getFirst()).contains("k" + (200 - lines.size()));
    }

    @Test
    void linesThatCannotBeWrittenAreCountedAndLeaveAMark() throws IOException {
        var path = Files.createDirectory(directory.resolve("logs")).resolve("audit");
        var registry = new SimpleMeterRegistry();
        try (var log = open(new AuditSettings(path, 1_000, 2, Set.of("all"), List.of()))) {
            log.register(registry);
            Files.delete(path);
            Files.delete(path.getParent());
            log.record(call("Put", put("lost")));
            await().until(() ->
                    registry.get("raftkv.audit.lost").functionCounter().count() == 1);

            Files.createDirectory(path.getParent());
            log.record(call("Put", put("kept")));
        }

        assertThat(Files.readAllLines(path))
                .satisfiesExactly(
                        line -> assertThat(line).endsWith("\"lost\":1}"),
                        line -> assertThat(line).contains("kept"));
    }

    @Test
    void onlyChangesMayUseTheReserveButNotItsLastQuarter() throws IOException {
        var path = directory.resolve("audit");
        var settings = new AuditSettings(path, 1 << 20, 2, Set.of("all"), List.of());
        for (long roomBytes : List.of(-10L << 20, -49L << 20)) {
            try (var log = open(settings, roomBytes)) {
                log.record(call("DeleteRange", delete("a", "b"))); // its client has given up
                log.record(new AuditedCall(CLIENT, "Put", put("a"), null, "ResourceExhausted", ""));
                log.record(new AuditedCall(CLIENT, "Range", range("a"), null, "OK", ""));
            }
        }

        var lines = Files.readAllLines(path);
        assertThat(lines)
                .filteredOn(line -> line.contains("method"))
                .singleElement()
                .asString()
                .contains("DeleteRange");
        assertThat(lines).anyMatch(line -> line.contains("lost"));
    }

    @Test
    void changesTakeOnlyALittleOfTheReserveAndTheLossIsMarkedAtTheEnd() throws IOException {
        var path = directory.resolve("audit");
        var registry = new SimpleMeterRegistry();
        try (var log = open(new AuditSettings(path, 100 << 20, 2, Set.of("all"), List.of()), -1)) {
            log.register(registry);
            var large = new AuditedCall(CLIENT, "DeleteRange", delete("a", "b"), null, "OK", "x".repeat(1_500_000));
            Collections.nCopies(3, large).forEach(log::record);
            await().until(() ->
                    registry.get("raftkv.audit.lost").functionCounter().count() == 1);
        }

        var lines = Files.readAllLines(path);
        assertThat(lines.size()).isEqualTo(3);
        assertThat(lines.getLast()).endsWith("\"lost\":1}");
    }

    @Test
    void theReserveConcernsOnlyALogOnTheDiskOfTheData() {
        Path data = directory.resolve("not/yet/there");
        var beside = new AuditSettings(directory.resolve("audit"), 1_000, 2, Set.of("all"), List.of());
        var elsewhere = new AuditSettings(Path.of("/dev/null"), 1_000, 2, Set.of("all"), List.of());

        assertThat(AuditLog.spaceBeside(data, beside).getAsLong())
                .isLessThan(directory.toFile().getTotalSpace());
        assertThat(AuditLog.spaceBeside(data, elsewhere).getAsLong()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLineIsNotJoinedToThePartThatACrashHasLeft() throws IOException {
        var path = Files.writeString(directory.resolve("audit"), "{\"time\":");
        try (var log = open(new AuditSettings(path, 1_000, 2, Set.of("all"), List.of()))) {
            log.record(call("Put", put("a")));
        }

        assertThat(Files.readAllLines(path)).hasSize(2).startsWith("{\"time\":");
    }

    private List<String> recorded(String methods, List<Interval> keys, AuditedCall... calls) throws IOException {
        var path = Files.createTempFile(directory, "audit", "");
        try (var log = open(new AuditSettings(path, 1 << 20, 1, Set.of(methods), keys))) {
            List.of(calls).forEach(log::record);
        }
        return Files.readAllLines(path).stream()
                .map(line -> line.replace('"', '\''))
                .toList();
    }

    private static AuditLog open(AuditSettings settings) {
        return open(settings, Long.MAX_VALUE);
    }

    private static AuditLog open(AuditSettings settings, long roomBytes) {
        return AuditLog.open(settings, Set.of("Range"), () -> roomBytes, InstantSource.fixed(Instant.EPOCH));
    }

    private static AuditedCall call(String method, Message request) {
        return new AuditedCall(CLIENT, method, request, null, "Canceled", "");
    }

    private static RangeRequest range(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key)).build();
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder()
                .setKey(bytes(key))
                .setValue(bytes("secret"))
                .build();
    }

    private static DeleteRangeRequest delete(String key, String end) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(key))
                .setRangeEnd(bytes(end))
                .build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
