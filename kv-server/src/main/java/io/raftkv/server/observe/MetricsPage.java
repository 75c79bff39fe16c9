package io.raftkv.server.observe;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code /metrics}: the meters, in the text format of Prometheus.
 *
 * @param keyspace the only one whose name and users may be shown; null for all
 */
public record MetricsPage(Meters meters, @Nullable String keyspace) implements HttpPage {

    private static final int OK = 200;
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    /** Every meter with a name that a client has chosen has this label, before that name. */
    private static final Pattern KEYSPACE = Pattern.compile("[{,]keyspace=\"([^\"]*)\"");

    /** The page with all meters. */
    public MetricsPage(Meters meters) {
        this(meters, null);
    }

    @Override
    public HttpPage onPortOf(String owner) {
        return new MetricsPage(meters, owner);
    }

    /** Collects the values on another thread, because there are many and network threads must not block. */
    @Override
    public CompletionStage<HttpAnswer> answer(String query) {
        return CompletableFuture.supplyAsync(() -> new HttpAnswer(OK, PROMETHEUS_TEXT, visible(meters.scrape())));
    }

    private String visible(String all) {
        return keyspace == null ? all : all.lines().filter(this::isVisible).collect(Collectors.joining("\n", "", "\n"));
    }

    private boolean isVisible(String line) {
        var label = KEYSPACE.matcher(line);
        return !label.find() || label.group(1).equals(keyspace);
    }
}
