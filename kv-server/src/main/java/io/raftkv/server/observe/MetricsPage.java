package io.raftkv.server.observe;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@code /metrics}: all meters, in the text format of Prometheus. */
public record MetricsPage(Meters meters) implements HttpPage {

    private static final int OK = 200;
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    /** Collects the values on another thread, because there are many and network threads must not block. */
    @Override
    public CompletionStage<HttpAnswer> answer(String query) {
        return CompletableFuture.supplyAsync(() -> new HttpAnswer(OK, PROMETHEUS_TEXT, meters.scrape()));
    }
}
