package io.raftkv.server.audit;

import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.config.AuditSettings;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.state.TxnRoute;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Records the calls that the operator has selected, one line of JSON for each. Thread-safe, and never blocks. */
public final class AuditLog implements AutoCloseable {

    /**
     * The methods that {@code changes} leaves out. A new method is therefore recorded until it is listed here. Logins and
     * snapshots are missing on purpose: they change nothing, but an investigation needs them.
     */
    private static final Set<String> READS = Set.of(
            "Range",
            "RangeStream",
            "Watch",
            "LeaseKeepAlive",
            "LeaseTimeToLive",
            "LeaseLeases",
            "MemberList",
            "Status",
            "Log",
            "Hash",
            "HashKV",
            "AuthStatus",
            "UserGet",
            "UserList",
            "RoleGet",
            "RoleList",
            "Leader",
            "Observe",
            "Open",
            "Which",
            "Check",
            "ServerReflectionInfo");

    /** The outcomes after which a write may have been executed. */
    private static final Set<String> MAY_BE_EXECUTED = Set.of("OK", "Canceled", "DeadlineExceeded", "Unavailable");

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final AuditSettings settings;
    private final InstantSource clock;
    private final AuditFile file;

    private AuditLog(AuditSettings settings, InstantSource clock, AuditFile file) {
        this.settings = settings;
        this.clock = clock;
        this.file = file;
    }

    /**
     * Measures the bytes above the reserve of the data directory's disk, which are negative within it; or {@link Long#MAX_VALUE} if the
     * log is elsewhere.
     */
    public static LongSupplier spaceBeside(Path dataDir, AuditSettings settings) {
        return () -> {
            try {
                var budget = DiskBudget.of(dataDir);
                return settings.isStandardOutput() || !budget.isSharedWith(DiskBudget.of(settings.path()))
                        ? Long.MAX_VALUE
                        : budget.bytesForNewData() - StorageOptions.DEFAULTS.reserveBytes();
            } catch (StorageException unknown) { // better to try the write than to lose the line
                return Long.MAX_VALUE;
            }
        };
    }

    /**
     * Opens the log, and continues an existing file.
     *
     * @param methods the names of all methods of the server
     * @param freeBytes the bytes that may be written; see {@link #spaceBeside}
     * @throws StartRefusedException if the file cannot be written, or the settings name an unknown method
     */
    public static AuditLog open(
            AuditSettings settings, Set<String> methods, LongSupplier freeBytes, InstantSource clock) {
        for (var name : settings.methods()) {
            if (!methods.contains(name) && !name.equals(AuditSettings.ALL) && !name.equals(AuditSettings.CHANGES)) {
                throw new StartRefusedException("--audit-log-methods '" + name + "': expected '" + AuditSettings.CHANGES
                        + "', '" + AuditSettings.ALL + "', or some of " + String.join(", ", new TreeSet<>(methods)));
            }
        }
        return new AuditLog(settings, clock, AuditFile.open(settings, freeBytes, lines -> gap(lines, clock)));
    }

    /** Registers the counter of lost lines. */
    public void register(MeterRegistry registry) {
        FunctionCounter.builder("raftkv.audit.lost", file, AuditFile::lostLines)
                .description("Lines that could not be written to the audit log")
                .register(registry);
    }

    /** Whether calls of this method may be recorded. Cheap, so that callers need not describe the other calls. */
    public boolean covers(String method) {
        return namesItself(method) || (settings.methods().contains(AuditSettings.CHANGES) && !READS.contains(method));
    }

    private boolean namesItself(String method) {
        return settings.methods().contains(AuditSettings.ALL)
                || settings.methods().contains(method);
    }

    /** Records a call, if the settings select it. */
    public void record(AuditedCall call) {
        if (!covers(call.method()) || (onlyReads(call.request()) && !namesItself(call.method()))) {
            return;
        }
        var summary = new Summary(call);
        if (!concernsSelectedKeys(summary.intervals())) {
            return;
        }
        var line = beginLine(clock);
        Summary.copyClient(call.client(), line);
        line.addProperty("method", call.method());
        line.add("request", summary.request());
        line.addProperty("outcome", call.outcome());
        if (!call.error().isEmpty()) {
            line.addProperty("error", call.error());
        }
        if (call.response() != null) {
            Summary.copyResponse(call.response(), line);
        }
        file.add(Summary.print(line), mayHaveChanged(call));
    }

    private static boolean mayHaveChanged(AuditedCall call) {
        return MAY_BE_EXECUTED.contains(call.outcome())
                && !READS.contains(call.method())
                && !onlyReads(call.request())
                && !call.method().equals("Authenticate");
    }

    private static boolean onlyReads(@Nullable Message request) {
        return (request instanceof TxnRequest txn && TxnRoute.of(txn) != TxnRoute.PROPOSE)
                || (request instanceof AlarmRequest alarm && alarm.getAction() == AlarmRequest.AlarmAction.GET);
    }

    /** A call without keys always counts, because it may concern any: revoking a lease deletes keys, for example. */
    private boolean concernsSelectedKeys(List<Interval> intervals) {
        return settings.keys().isEmpty()
                || intervals.isEmpty()
                || intervals.stream().anyMatch(one -> settings.keys().stream().anyMatch(other -> overlap(one, other)));
    }

    private static boolean overlap(Interval one, Interval other) {
        return Interval.compareEnd(one.endKey(), other.key()) > 0 && Interval.compareEnd(other.endKey(), one.key()) > 0;
    }

    private static String gap(long lostLines, InstantSource clock) {
        var line = beginLine(clock);
        line.addProperty("lost", lostLines);
        return Summary.print(line);
    }

    private static JsonObject beginLine(InstantSource clock) {
        var line = new JsonObject();
        line.addProperty("time", TIME.format(clock.instant()));
        return line;
    }

    /** Writes the remaining lines. Waits for a few seconds at most. */
    @Override
    public void close() {
        file.close();
    }
}
