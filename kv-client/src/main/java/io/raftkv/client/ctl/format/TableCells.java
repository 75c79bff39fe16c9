package io.raftkv.client.ctl.format;

import com.google.protobuf.ByteString;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.Member;
import io.raftkv.client.MemberStatus;
import java.util.HexFormat;
import java.util.List;

/** The table cells of a member, a status or a pair. */
public final class TableCells {
    static final List<String> MEMBER = List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER");
    private static final List<String> STATUS = List.of(
            "ENDPOINT",
            "ID",
            "VERSION",
            "DB SIZE",
            "IS LEADER",
            "IS LEARNER",
            "RAFT TERM",
            "RAFT INDEX",
            "RAFT APPLIED INDEX",
            "ERRORS");
    private static final List<String> WHOLE_STATUS = List.of(
            "ENDPOINT",
            "ID",
            "VERSION",
            "STORAGE VERSION",
            "DB SIZE",
            "IN USE",
            "PERCENTAGE NOT IN USE",
            "QUOTA",
            "IS LEADER",
            "IS LEARNER",
            "RAFT TERM",
            "RAFT INDEX",
            "RAFT APPLIED INDEX",
            "ERRORS",
            "DOWNGRADE TARGET VERSION",
            "DOWNGRADE ENABLED");
    static final List<String> HASH = List.of("ENDPOINT", "HASH", "HASH REVISION");
    static final List<String> PAIR = List.of("KEY", "VALUE", "CREATE REVISION", "MOD REVISION", "VERSION", "LEASE");

    private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);
    private static final ByteString SPACE = ByteString.copyFromUtf8(" ");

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
    static List<String> headings(OutputFormat.Columns columns) {
        return switch (columns) {
            case MAIN -> STATUS;
            case ALL -> WHOLE_STATUS;
        };
    }

    public static List<String> of(EndpointStatus status, OutputFormat.Columns columns) {
        return switch (status) {
            case EndpointStatus.Answered answered when columns == OutputFormat.Columns.ALL -> whole(answered);
            case EndpointStatus.Answered answered -> of(answered);
            case EndpointStatus.Failed failed ->
                List.of(failed.endpoint().toString(), "", "", "", "", "", "", "", "", failed.reason());
        };
    }

    private static List<String> of(EndpointStatus.Answered answered) {
        MemberStatus status = answered.status();
        return List.of(
                answered.endpoint().toString(),
                Long.toHexString(status.header().memberId()),
                status.version(),
                Sizes.of(status.dbSize()),
                Boolean.toString(status.isLeader()),
                Boolean.toString(status.role() == Member.Role.LEARNER),
                Long.toUnsignedString(status.raftTerm()),
                Long.toUnsignedString(status.raftIndex()),
                Long.toUnsignedString(status.raftAppliedIndex()),
                String.join(", ", status.errors()));
    }

    private static List<String> whole(EndpointStatus.Answered answered) {
        MemberStatus status = answered.status();
        return List.of(
                answered.endpoint().toString(),
                Long.toHexString(status.header().memberId()),
                status.version(),
                status.storageVersion(),
                Sizes.of(status.dbSize()),
                Sizes.of(status.dbSizeInUse()),
                percentageNotInUse(status) + "%",
                Sizes.of(status.dbSizeQuota()),
                Boolean.toString(status.isLeader()),
                Boolean.toString(status.role() == Member.Role.LEARNER),
                Long.toUnsignedString(status.raftTerm()),
                Long.toUnsignedString(status.raftIndex()),
                Long.toUnsignedString(status.raftAppliedIndex()),
                String.join(", ", status.errors()),
                status.downgradeTarget(),
                Boolean.toString(!status.downgradeTarget().isEmpty()));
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
