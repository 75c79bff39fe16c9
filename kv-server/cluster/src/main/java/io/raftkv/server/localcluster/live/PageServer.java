package io.raftkv.server.localcluster.live;

import static io.raftkv.common.LoopbackServer.HTML;
import static io.raftkv.common.LoopbackServer.TEXT;
import static io.raftkv.common.LoopbackServer.send;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.sun.net.httpserver.HttpExchange;
import io.raftkv.common.LoopbackServer;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Serves the live page on loopback. Whoever can use it can kill servers and read all keys. So every path begins with a
 * random token.
 *
 * <ul>
 *   <li>{@code GET live}: the explorer;
 *   <li>{@code GET events?POSITION}: the {@link LiveTrace}, see {@link io.raftkv.common.RecentEvents};
 *   <li>{@code GET recording}: its history, as a file;
 *   <li>{@code POST command}: a JSON array of words. The response is a text; with status 400 it says what is wrong;
 *   <li>{@code GET reply?TICKET}: see {@link LoopbackServer#execute}.
 * </ul>
 */
public final class PageServer implements AutoCloseable {

    private static final int MAX_COMMAND_BYTES = 64 << 10;

    /** The page has its scripts inside, and needs nothing from elsewhere. */
    private static final String POLICY = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline';"
            + " img-src data:; connect-src 'self'; frame-ancestors 'none'";

    private final String page;
    private final LiveTrace trace;
    private final Function<List<String>, String> commands;
    private final LoopbackServer server;

    /**
     * Starts to serve on a free port.
     *
     * @param page the HTML of the explorer
     * @param commands executes a command, or throws {@link StartRefusedException}; called by several threads at once
     */
    public PageServer(String page, LiveTrace trace, Function<List<String>, String> commands) throws IOException {
        this.page = page;
        this.trace = trace;
        this.commands = commands;
        server = LoopbackServer.withToken();
        server.start("use the address that 'kv-server/bin/cluster watch' prints", this::answer);
    }

    /** The address of the page, with the token. */
    public URI address() {
        return server.address().resolve("live");
    }

    private void answer(HttpExchange exchange) throws IOException {
        exchange.getResponseHeaders().set("Content-Security-Policy", POLICY);
        String path = server.pathOf(exchange);
        switch (exchange.getRequestMethod() + " " + path) {
            case "GET live" -> send(exchange, 200, HTML, page);
            case "GET recording" -> send(exchange, 200, TEXT, trace.recording());
            case "GET events" -> sendEvents(exchange);
            case "GET reply" -> server.sendReply(exchange);
            case "POST command" -> execute(exchange);
            default -> send(exchange, 404, TEXT, "there is only the page 'live' here");
        }
    }

    private void execute(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readNBytes(MAX_COMMAND_BYTES + 1);
        server.execute(exchange, () -> {
            try {
                return new LoopbackServer.Reply(200, commands.apply(words(body)));
            } catch (StartRefusedException refused) {
                return new LoopbackServer.Reply(400, String.valueOf(refused.getMessage()));
            }
        });
    }

    private static List<String> words(byte[] body) {
        if (body.length > MAX_COMMAND_BYTES) {
            throw new StartRefusedException("a command may have at most 64 KiB; use kvctl for larger values");
        }
        try {
            String[] words = new Gson().fromJson(new String(body, UTF_8), String[].class);
            if (words == null || words.length == 0 || Arrays.asList(words).contains(null)) {
                throw new JsonParseException("no words");
            }
            return List.of(words);
        } catch (JsonParseException e) {
            throw new StartRefusedException("a command must be a JSON array of words, such as [\"heal\"]", e);
        }
    }

    private void sendEvents(HttpExchange exchange) throws IOException {
        var events = trace.eventsAfter(exchange.getRequestURI().getRawQuery());
        send(
                exchange,
                events.isPresent() ? 200 : 503,
                TEXT,
                events.orElse("the servers' traces cannot be followed; restart the cluster"));
    }

    @Override
    public void close() {
        server.close();
    }
}
