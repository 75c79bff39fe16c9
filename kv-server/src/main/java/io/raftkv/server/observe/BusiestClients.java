package io.raftkv.server.observe;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the clients that have made the most requests lately. All connections from one address with one name count as one
 * client. Memory and the number of time series are bounded, however many clients there are. Thread-safe.
 */
public final class BusiestClients {

    /** The name of the gauges for single clients, as Prometheus gets it. */
    static final String SERIES = "raftkv_client_requests_per_second";

    private static final int SHOWN = 5;

    /** A client that asks very often is almost certainly among the first ones of a period. */
    private static final int MAX_COUNTED = 2_000;

    private static final int MAX_NAME_LENGTH = 100;
    private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();

    /** The generated methods of a record are chains of method handles, which are slow until the JVM has optimized them. */
    private record Source(@Nullable InetAddress address, String keyspace, String name) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Source that
                    && Objects.equals(address, that.address)
                    && keyspace.equals(that.keyspace)
                    && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return 31 * Objects.hashCode(address) + name.hashCode();
        }
    }

    private record Period(long begin, Map<Source, LongAdder> counts, LongAdder total) {
        Period(long begin) {
            this(begin, new ConcurrentHashMap<>(), new LongAdder());
        }
    }

    private final LongSupplier clock;
    private final MultiGauge gauges;
    private Period previous;
    private volatile Period current;
    private volatile double totalRate;

    /**
     * Registers the gauges, which cover the last 10 to 20 seconds.
     *
     * @param clock monotonic nanoseconds
     */
    public BusiestClients(Meters meters, LongSupplier clock) {
        this.clock = clock;
        this.current = new Period(clock.getAsLong());
        this.previous = new Period(current.begin());
        this.gauges = MultiGauge.builder("raftkv.client.requests.per.second")
                .description("Recent requests of each of the five busiest clients")
                .register(meters.registry());
        Gauge.builder("raftkv.requests.per.second", () -> totalRate)
                .description("Recent requests of all clients")
                .register(meters.registry());
        meters.beforeEachScrape(this::publish);
    }

    /** Counts a request. */
    public void count(ClientIdentity client) {
        long now = clock.getAsLong();
        var period = now - current.begin() < PERIOD_NANOS ? current : advance(now);
        period.total().increment();
        var address = client.address();
        var source = new Source(address == null ? null : address.getAddress(), client.keyspace(), client.name());
        var count = period.counts().get(source);
        if (count != null) {
            count.increment();
        } else if (period.counts().size() < MAX_COUNTED) {
            period.counts().computeIfAbsent(source, first -> new LongAdder()).increment();
        }
    }

    private synchronized Period advance(long now) {
        long periods = (now - current.begin()) / PERIOD_NANOS;
        if (periods > 0) {
            long begin = current.begin() + periods * PERIOD_NANOS;
            previous = periods == 1 ? current : new Period(begin - PERIOD_NANOS);
            current = new Period(begin);
        }
        return current;
    }

    private synchronized void publish() {
        long now = clock.getAsLong();
        var latest = advance(now);
        double seconds = Math.max(1, (now - previous.begin()) / 1e9);
        var rates = new HashMap<Tags, Double>();
        for (var period : List.of(previous, latest)) {
            period.counts().forEach((source, count) -> rates.merge(tagsOf(source), count.sum() / seconds, Double::sum));
        }
        totalRate = (previous.total().sum() + latest.total().sum()) / seconds;
        gauges.register(
                rates.entrySet().stream()
                        .sorted(Map.Entry.<Tags, Double>comparingByValue().reversed())
                        .limit(SHOWN)
                        .map(rate -> MultiGauge.Row.of(rate.getKey(), rate.getValue()))
                        .toList(),
                /* overwrite= */ true);
    }

    private static Tags tagsOf(Source source) {
        var name = new StringBuilder();
        source.name()
                .codePoints()
                .limit(MAX_NAME_LENGTH)
                .forEach(each -> name.appendCodePoint(Character.isISOControl(each) ? '?' : each));
        var address = source.address();
        return Tags.of("address", address == null ? "" : NetUtil.toAddressString(address))
                .and("keyspace", source.keyspace())
                .and("user", name.toString());
    }
}
