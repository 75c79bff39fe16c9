package io.raftkv.client.ctl.format;

import io.raftkv.client.Endpoint;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Whether the server at an endpoint can serve clients.
 *
 * @param took how long it took to answer, or to give up
 * @param problem why it is unhealthy, or null if it is healthy
 */
public record EndpointHealth(
        Endpoint endpoint, Duration took, @Nullable String problem) {

    public boolean isHealthy() {
        return problem == null;
    }
}
