package io.raftkv.server.observe;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code /metrics}: the meters, in the text format of Prometheus.
 *
 * @param keyspace the only one whose name and users may be shown; null for all
 * @param seesClientsOf whether a client may see the {@link BusiestClients} of a keyspace, which name users and addresses
 */
public record MetricsPage(Meters meters, @Nullable String keyspace, BiPredicate<Credentials, String> seesClientsOf)
        implements HttpPage {

    private static final int OK = 200;
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    /** Every meter with a name that a client has chosen has this label, before that name. */
    private static final Pattern KEYSPACE = Pattern.compile("[{,]keyspace=\"([^\"]*)\"");

    /** The page with all meters. */
    public MetricsPage(Meters meters, BiPredicate<Credentials, String> seesClientsOf) {
        this(meters, null, seesClientsOf);
    }

    @Override
    public HttpPage onPortOf(String owner) {
        return new MetricsPage(meters, owner, seesClientsOf);
    }

    @Override
    public CompletionStage<HttpAnswer> answer(String query) {
        return answer(query, Credentials.NONE);
    }

    /** Collects the values on another thread, because there are many and network threads must not block. */
    @Override
    public CompletionStage<HttpAnswer> answer(String query, Credentials client) {
        return CompletableFuture.supplyAsync(() -> {
            String all = meters.scrape();
            return new HttpAnswer(
                    OK,
                    PROMETHEUS_TEXT,
                    all.lines().filter(line -> isVisible(line, client)).collect(Collectors.joining("\n", "", "\n")));
        });
    }

    private boolean isVisible(String line, Credentials client) {
        var label = KEYSPACE.matcher(line);
        return !label.find()
                || ((keyspace == null || label.group(1).equals(keyspace))
                        && (!line.startsWith(BusiestClients.SERIES) || seesClientsOf.test(client, label.group(1))));
    }
}
