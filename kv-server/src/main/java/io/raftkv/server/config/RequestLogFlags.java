package io.raftkv.server.config;

import com.google.protobuf.ByteString;
import io.raftkv.server.mvcc.Interval;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** The flags for slow requests, with etcd's names, and for the audit log, with those of Kubernetes where it has one. */
record RequestLogFlags(FlagValues values) {
    static final Flag.Table FLAGS = new Flag.Table();

    private static final Flag SLOW_REQUEST = FLAGS.duration(
            "--warning-unary-request-duration",
            "300ms",
            "Log requests that take longer, at most ten a minute; 0s for no limit.");
    private static final Flag SLOW_APPLY = FLAGS.duration(
            "--warning-apply-duration",
            "100ms",
            "Also log requests that take longer to be applied or to read their keys; 0s for no limit.");
    private static final Flag PATH = FLAGS.text(
            "--audit-log-path",
            "FILE",
            "Record who made which call in this file, as lines of JSON without values or passwords; '-' for standard"
                    + " output. Default: no audit log");
    private static final Flag MAX_SIZE =
            FLAGS.number("--audit-log-maxsize", "MIB", 100, "Size at which the audit log is rotated, in mebibytes.");
    private static final Flag MAX_BACKUP =
            FLAGS.number("--audit-log-maxbackup", "N", 5, "Number of rotated audit logs to keep.");
    private static final Flag METHODS = FLAGS.text(
            "--audit-log-methods",
            "NAME,...",
            AuditSettings.CHANGES,
            "The calls in the audit log: 'changes' (with logins and snapshots), 'all', or methods such as"
                    + " DeleteRange,Txn.");
    private static final Flag KEYS = FLAGS.text(
            "--audit-log-keys",
            "KEYS,...",
            "Of the calls that name keys, record only those that concern one of these: a PREFIX, or an interval FROM..TO"
                    + " without its end. Default: all keys");

    /**
     * The settings that result from these flags.
     *
     * @throws StartRefusedException if a value is invalid
     */
    RequestLogs requestLogs() {
        var path = values.textOrNull(PATH);
        return new RequestLogs(
                values.duration(SLOW_REQUEST), values.duration(SLOW_APPLY), path == null ? null : audit(path));
    }

    private AuditSettings audit(String path) {
        var keys = values.textOrNull(KEYS);
        return new AuditSettings(
                Path.of(path),
                (long) atLeastOne(MAX_SIZE) << 20,
                atLeastOne(MAX_BACKUP),
                Arrays.stream(values.text(METHODS).split(",", -1))
                        .map(String::strip)
                        .collect(Collectors.toSet()),
                keys == null
                        ? List.of()
                        : Arrays.stream(keys.split(",", -1))
                                .map(RequestLogFlags::interval)
                                .toList());
    }

    private int atLeastOne(Flag flag) {
        int value = values.intNumber(flag);
        Flag.requireAtLeastOne(flag.name(), value);
        return value;
    }

    private static Interval interval(String text) {
        var ends = text.split("\\.\\.", 2);
        var from = ByteString.copyFromUtf8(ends[0]);
        var interval = Interval.between(from, ends.length == 2 ? ByteString.copyFromUtf8(ends[1]) : afterPrefix(from));
        if (text.isEmpty() || interval.isEmpty()) {
            throw new StartRefusedException(
                    KEYS.name() + " '" + text + "': expected a prefix, or FROM..TO with FROM before TO");
        }
        return interval;
    }

    /** The last byte can always be increased, because UTF-8 has no byte 0xff. */
    private static ByteString afterPrefix(ByteString prefix) {
        var end = prefix.toByteArray();
        if (end.length > 0) {
            end[end.length - 1]++;
        }
        return ByteString.copyFrom(end);
    }
}
