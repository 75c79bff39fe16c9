package io.raftkv.server.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Which requests are logged.
 *
 * @param slowRequest a request that takes longer is logged as slow; 0 for no limit
 * @param slowApply the same for the time in which a request is applied or reads the store
 * @param audit null for no audit log
 */
public record RequestLogs(
        Duration slowRequest, Duration slowApply, @Nullable AuditSettings audit) {

    /** etcd's limits of 300 ms and 100 ms, and no audit log. */
    public static final RequestLogs DEFAULTS = new RequestLogs(Duration.ofMillis(300), Duration.ofMillis(100), null);
}
