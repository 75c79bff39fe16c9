package io.raftkv.server.audit;

import com.google.gson.JsonObject;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.server.config.RequestLogs;
import io.raftkv.server.kv.RequestTimes.Stage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts slow requests, and logs a few of them each minute. Thread-safe. */
public final class SlowRequests {

    private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);

    private static final int LINES_PER_MINUTE = 10;
    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    /** A stall ends for many requests at once. They must not use up the lines that later stalls need. */
    private static final long NANOS_BETWEEN_LINES = Duration.ofSeconds(1).toNanos();

    private static final int MAX_TEXT_LENGTH = 300;

    /** These methods wait for other clients or read the entire store, so their duration is not a sign of trouble. */
    private static final Set<String> LONG_BY_NATURE = Set.of("Lock", "Campaign", "Defragment", "Hash", "HashKV");

    /** The limit for applying is only for these. Others hash passwords, for example, which is slow on purpose. */
    private static final Set<String> OF_KEYS = Set.of("Range", "Put", "DeleteRange", "Txn");

    private final long maxNanos;
    private final long maxApplyNanos;
    private final LongSupplier clock;
    private final Map<Stage, Counter> counters = new EnumMap<>(Stage.class);

    /** The times of the lines of the last minute. */
    private final Deque<Long> logged = new ArrayDeque<>();

    private long omitted;

    /**
     * Registers the counters.
     *
     * @param clock monotonic nanoseconds
     */
    public SlowRequests(RequestLogs settings, MeterRegistry registry, LongSupplier clock) {
        this.maxNanos = limit(settings.slowRequest());
        this.maxApplyNanos = limit(settings.slowApply());
        this.clock = clock;
        for (var stage : Stage.values()) {
            counters.put(
                    stage,
                    Counter.builder("raftkv.slow.requests")
                            .description("Slow requests, by the stage in which they spent the most time")
                            .tag("stage", stage.toString())
                            .register(registry));
        }
    }

    private static long limit(Duration setting) {
        return setting.isPositive() ? TimeUnit.NANOSECONDS.convert(setting) : Long.MAX_VALUE;
    }

    /** Whether a request of this duration may be slow. Cheap, so that callers need not describe the other requests. */
    public boolean mayBeSlow(long nanos) {
        return nanos > maxNanos || nanos > maxApplyNanos;
    }

    /** Counts and logs a call if it was slow, given the nanoseconds of its stages. */
    public void check(AuditedCall call, Map<Stage, Long> stages) {
        long total = stages.values().stream().mapToLong(Long::longValue).sum();
        boolean isSlow = total > maxNanos
                || (OF_KEYS.contains(call.method()) && stages.getOrDefault(Stage.APPLYING, 0L) > maxApplyNanos);
        if (!isSlow || LONG_BY_NATURE.contains(call.method())) {
            return;
        }
        var longest =
                Collections.max(stages.entrySet(), Map.Entry.comparingByValue()).getKey();
        Objects.requireNonNull(counters.get(longest)).increment();
        takeLine().ifPresent(omittedBefore -> log(call, total, longest, stages, omittedBefore));
    }

    /** If a line may be logged now, the number of slow requests without one since the previous line. */
    private synchronized OptionalLong takeLine() {
        long now = clock.getAsLong();
        while (!logged.isEmpty() && now - logged.getFirst() >= MINUTE_NANOS) {
            logged.removeFirst();
        }
        if (logged.size() == LINES_PER_MINUTE || (!logged.isEmpty() && now - logged.getLast() < NANOS_BETWEEN_LINES)) {
            omitted++;
            return OptionalLong.empty();
        }
        logged.addLast(now);
        var before = OptionalLong.of(omitted);
        omitted = 0;
        return before;
    }

    private static void log(AuditedCall call, long total, Stage longest, Map<Stage, Long> stages, long omittedBefore) {
        var client = new JsonObject();
        Summary.copyClient(call.client(), client);
        LOG.warn(
                "slow request: {} took {} ms, mostly in the stage {}; {} outcome={} client={} request={}"
                        + " responseBytes={} omittedBefore={}",
                call.method(),
                TimeUnit.NANOSECONDS.toMillis(total),
                longest,
                stages.entrySet().stream()
                        .map(stage -> stage.getKey() + "=" + TimeUnit.NANOSECONDS.toMillis(stage.getValue()) + "ms")
                        .collect(Collectors.joining(" ")),
                call.outcome(),
                shortened(client),
                shortened(new Summary(call).request()),
                call.response() == null ? 0 : call.response().getSerializedSize(),
                omittedBefore);
    }

    private static String shortened(JsonObject object) {
        var text = Summary.print(object);
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
    }
}
