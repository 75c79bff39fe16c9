package io.raftkv.server.budget;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** The gauge that shows how near clients are to a limit. Leaks fill such a limit slowly, and then lock out other clients. */
public final class LimitUsage {

    private LimitUsage() {}

    /**
     * Registers the gauge of one limit.
     *
     * @param limit what is limited, in the plural
     * @param share the part that is used, where 1 is all; called by any thread
     */
    public static void register(MeterRegistry registry, String limit, Supplier<Number> share) {
        Gauge.builder("raftkv.limit.usage.ratio", share)
                .description("The part of a limit for clients that is used; at 1, more are refused")
                .tag("limit", limit)
                .register(registry);
    }
}
