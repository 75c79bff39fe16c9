package io.raftkv.jepsen.sequence.connections;

import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;

/** The metrics and health pages of one server. */
final class Pages {
    /** For each page, a pattern for the conditions in which it must report a failure. */
    private static final Map<String, String> FAILS_WITH = Map.of(
            "/health", "NOSPACE|CORRUPT|no leader",
            "/health?exclude=NOSPACE", "CORRUPT|no leader",
            "/health?exclude=CORRUPT", "NOSPACE|no leader",
            "/health?serializable=true", "",
            "/livez", "",
            "/readyz", "CORRUPT|no leader",
            "/readyz?verbose&exclude=data_corruption", "no leader",
            "/readyz/data_corruption", "CORRUPT");

    private final String server;
    private final Connection connection;
    private List<String> metrics = List.of();

    Pages(int server, Connection connection) {
        this.server = "n" + server;
        this.connection = connection;
    }

    private Call get(String path, String keyspace) {
        var headers = Map.of("raftkv-keyspace", keyspace);
        return connection
                .start(path + " of " + keyspace + " at " + server, "GET", path, headers)
                .finish(ByteString.EMPTY);
    }

    Pages scrape() {
        var lines = get("/metrics", "default").expect("OK").messages;
        metrics = lines.stream().map(ByteString::toStringUtf8).toList();
        return this;
    }

    /** The sum of the series of the last scrape that begin with this text. */
    long sum(String series) {
        var lines = metrics.stream().filter(line -> line.startsWith(series));
        return (long) lines.mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    void requireSum(String series, long expected) {
        requireEqual("the metric " + series.strip() + " at " + server, sum(series), expected);
    }

    /** Requires that the server holds nothing for clients, except so many bytes for the scrape itself. */
    void requireIdle(long scrapeBytes) {
        scrape().requireSum("raftkv_watches", 0);
        requireSum("grpc_server_handled_total", sum("grpc_server_started_total"));
        requireSum("raftkv_answers_bytes", 0);
        requireSum("raftkv_client_memory_bytes", scrapeBytes);
    }

    void requireHealth(String keyspace, String condition) {
        FAILS_WITH.forEach((path, bad) -> get(path, keyspace).expect(condition.matches(bad) ? "HTTP 503" : "OK"));
    }
}
