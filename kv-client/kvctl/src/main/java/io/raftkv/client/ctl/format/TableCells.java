package io.raftkv.client.ctl.format;

import com.google.protobuf.ByteString;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.Member;
import io.raftkv.client.MemberStatus;
import io.raftkv.client.ctl.format.OutputFormat.Columns;
import io.raftkv.common.command.Sizes;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The table cells of a member, a status or a pair. */
public final class TableCells {
    static final List<String> MEMBER = List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER");
    static final List<String> HASH = List.of("ENDPOINT", "HASH", "HASH REVISION");
    static final List<String> PAIR = List.of("KEY", "VALUE", "CREATE REVISION", "MOD REVISION", "VERSION", "LEASE");

    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);
    private static final ByteString SPACE = ByteString.copyFromUtf8(" ");

    /** A column of a status, after that of the endpoint. */
    private record Column(String heading, Columns shownIn, Function<MemberStatus, Object> cell) {}

    private static final List<Column> STATUS = List.of(
            new Column(
                    "ID",
                    Columns.MAIN,
                    status -> Long.toHexString(status.header().memberId())),
            new Column("VERSION", Columns.MAIN, MemberStatus::version),
            new Column("STORAGE VERSION", Columns.ALL, MemberStatus::storageVersion),
            new Column("DB SIZE", Columns.MAIN, status -> Sizes.of(status.dbSize())),
            new Column("IN USE", Columns.ALL, status -> Sizes.of(status.dbSizeInUse())),
            new Column("PERCENTAGE NOT IN USE", Columns.ALL, status -> percentageNotInUse(status) + "%"),
            new Column("QUOTA", Columns.ALL, status -> Sizes.of(status.dbSizeQuota())),
            new Column("IS LEADER", Columns.MAIN, MemberStatus::isLeader),
            new Column("IS LEARNER", Columns.MAIN, status -> status.role() == Member.Role.LEARNER),
            new Column("RAFT TERM", Columns.MAIN, status -> Long.toUnsignedString(status.raftTerm())),
            new Column("RAFT INDEX", Columns.MAIN, status -> Long.toUnsignedString(status.raftIndex())),
            new Column("RAFT APPLIED INDEX", Columns.MAIN, status -> Long.toUnsignedString(status.raftAppliedIndex())),
            new Column("ERRORS", Columns.MAIN, status -> String.join(", ", status.errors())),
            new Column("DOWNGRADE TARGET VERSION", Columns.ALL, MemberStatus::downgradeTarget),
            new Column(
                    "DOWNGRADE ENABLED",
                    Columns.ALL,
                    status -> !status.downgradeTarget().isEmpty()));

    private TableCells() {}

    public static List<String> of(Member member) {
        return List.of(
                Long.toHexString(member.id()),
                member.name().isEmpty() ? "unstarted" : "started",
                member.name(),
                String.join(",", member.peerUrls()),
                String.join(",", member.clientUrls()),
                Boolean.toString(member.role() == Member.Role.LEARNER));
    }

    /** The headings of a status. */
    static List<String> headings(Columns columns) {
        return row("ENDPOINT", columns, Column::heading);
    }

    public static List<String> of(EndpointStatus status, Columns columns) {
        return switch (status) {
            case EndpointStatus.Answered answered ->
                row(answered.endpoint().toString(), columns, column -> column.cell.apply(answered.status()));
            case EndpointStatus.Failed failed ->
                List.of(failed.endpoint().toString(), "", "", "", "", "", "", "", "", failed.reason());
        };
    }

    private static List<String> row(String first, Columns columns, Function<Column, Object> cell) {
        var shown = STATUS.stream().filter(column -> columns == Columns.ALL || column.shownIn == Columns.MAIN);
        return Stream.concat(Stream.of(first), shown.map(cell))
                .map(Object::toString)
                .toList();
    }

    private static int percentageNotInUse(MemberStatus status) {
        return status.dbSize() == 0 ? 0 : (int) (100 - 100.0 * status.dbSizeInUse() / status.dbSize());
    }

    public static List<String> of(EndpointHash hash) {
        return List.of(
                hash.endpoint().toString(),
                Long.toString(hash.result().hash()),
                Long.toString(hash.result().revision()));
    }

    public static List<String> of(KeyValue pair, ByteFormat text) {
        return List.of(
                utf8(text.of(pair.key())),
                utf8(text.of(pair.value())),
                Long.toString(pair.createRevision()),
                Long.toString(pair.modRevision()),
                Long.toString(pair.version()),
                Long.toHexString(pair.lease()));
    }

    /** A range of keys in words, as etcdctl prints it. */
    public static String of(KeyRange range) {
        return range.end().isEmpty() ? "key " + utf8(range.key()) : "range " + interval(range);
    }

    /** An interval, as etcdctl prints it. */
    static String interval(KeyRange range) {
        return "[" + utf8(range.key()) + ", " + (range.end().equals(NO_END) ? "<open ended>" : utf8(range.end()) + ")");
    }

    /** A lease's number as etcdctl prints it, with 16 digits. */
    public static String lease(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    static ByteString joined(List<ByteString> keys, ByteFormat text) {
        var joined = ByteString.EMPTY;
        for (var key : keys) {
            joined = joined.isEmpty() ? text.of(key) : joined.concat(SPACE).concat(text.of(key));
        }
        return joined;
    }

    private static String utf8(ByteString bytes) {
        return bytes.toStringUtf8();
    }
}
