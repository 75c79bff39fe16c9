package io.raftkv.server.observe;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code /health}: {@code {"health":"true","reason":""}} with status 200, or {@code "false"} and the reason with status
 * 503. {@code ?serializable=true} checks only this member, for probes that restart broken members, because a lost
 * majority is not a reason to restart one. {@code ?exclude=NOSPACE} and {@code
 * ?exclude=CORRUPT} skip the alarms of these names.
 *
 * @param patience how long the check may take before the member counts as unhealthy
 */
public record HealthPage(HealthCheck check, Duration patience) implements HttpPage {

    private static final int OK = 200;
    private static final int SERVICE_UNAVAILABLE = 503;

    @Override
    public CompletionStage<HttpAnswer> answer(String query) {
        var parameters = Arrays.asList(query.split("&"));
        var local = check.local();
        if (parameters.contains("serializable=true") || !local.isGood()) {
            return CompletableFuture.completedFuture(print(local));
        }
        if (!parameters.contains("exclude=CORRUPT") && !check.corruption().isGood()) {
            return CompletableFuture.completedFuture(print(check.corruption()));
        }
        var space =
                parameters.contains("exclude=NOSPACE") ? CompletableFuture.completedFuture(Health.GOOD) : check.space();
        return Health.within(
                        patience,
                        space.thenCompose(found ->
                                found.isGood() ? check.linearizable() : CompletableFuture.completedFuture(found)))
                .thenApply(HealthPage::print);
    }

    private static HttpAnswer print(Health health) {
        return HttpAnswer.json(
                health.isGood() ? OK : SERVICE_UNAVAILABLE,
                "{\"health\":\"" + health.isGood() + "\",\"reason\":\"" + Json.escape(health.reason()) + "\"}");
    }
}
