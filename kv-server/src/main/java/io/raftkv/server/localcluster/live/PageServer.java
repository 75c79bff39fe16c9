package io.raftkv.server.localcluster.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.server.config.StartRefusedException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Serves the live page on loopback. Whoever can use it can kill servers and read all keys. So every path begins with a
 * random token, and requests with another {@code Host} or {@code Origin} are refused: web sites could send these,
 * directly or by pointing their names at 127.0.0.1.
 *
 * <ul>
 *   <li>{@code GET live}: the explorer;
 *   <li>{@code GET events}: the {@link LiveTrace}, as server-sent events;
 *   <li>{@code GET recording}: its history, as a file;
 *   <li>{@code POST command}: a JSON array of words. The response is a text; with status 400 it says what is wrong.
 * </ul>
 */
public final class PageServer implements AutoCloseable {

    private static final String HOST = "127.0.0.1";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final int MOST_PAGES = 16;
    private static final int MOST_COMMAND_BYTES = 64 << 10;

    /** The page has its scripts inside, and needs nothing from elsewhere. */
    private static final String POLICY = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline';"
            + " img-src data:; connect-src 'self'; frame-ancestors 'none'";

    private final String page;
    private final LiveTrace trace;
    private final Function<List<String>, String> commands;
    private final String prefix;
    private final Semaphore pages = new Semaphore(MOST_PAGES);
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("page-", 1).daemon().factory());
    private final HttpServer server;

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
        byte[] token = new byte[16];
        new SecureRandom().nextBytes(token);
        prefix = "/" + HexFormat.of().formatHex(token) + "/";
        System.setProperty("sun.net.httpserver.nodelay", "true"); // otherwise an event can wait for 40 ms
        server = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    /** The address of the page, with the token. */
    public URI address() {
        return URI.create("http://" + authority() + prefix + "live");
    }

    private String authority() {
        return HOST + ":" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            var headers = exchange.getResponseHeaders();
            headers.set("Content-Security-Policy", POLICY);
            headers.set("Referrer-Policy", "same-origin");
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set("Cache-Control", "no-store");
            if (!isAllowed(exchange)) {
                send(exchange, 403, TEXT, "use the address that 'kv-server/bin/cluster watch' prints");
                return;
            }
            String path = exchange.getRequestURI().getRawPath().substring(prefix.length());
            switch (exchange.getRequestMethod() + " " + path) {
                case "GET live" -> send(exchange, 200, "text/html; charset=utf-8", page);
                case "GET recording" -> send(exchange, 200, TEXT, trace.recording());
                case "GET events" -> stream(exchange);
                case "POST command" -> execute(exchange);
                default -> send(exchange, 404, TEXT, "there is only the page 'live' here");
            }
        }
    }

    private boolean isAllowed(HttpExchange exchange) {
        var headers = exchange.getRequestHeaders();
        byte[] path = String.valueOf(exchange.getRequestURI().getRawPath()).getBytes(UTF_8);
        return List.of(authority()).equals(headers.get("Host"))
                && (!headers.containsKey("Origin")
                        || List.of("http://" + authority()).equals(headers.get("Origin")))
                && MessageDigest.isEqual(prefix.getBytes(UTF_8), Arrays.copyOf(path, prefix.length()));
    }

    private void execute(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readNBytes(MOST_COMMAND_BYTES + 1);
        try {
            send(exchange, 200, TEXT, commands.apply(words(body)));
        } catch (StartRefusedException refused) {
            send(exchange, 400, TEXT, String.valueOf(refused.getMessage()));
        }
    }

    private static List<String> words(byte[] body) {
        if (body.length > MOST_COMMAND_BYTES) {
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

    private void stream(HttpExchange exchange) throws IOException {
        if (!pages.tryAcquire()) {
            send(exchange, 503, TEXT, MOST_PAGES + " pages are open already; close one of them");
            return;
        }
        var events = trace.subscribe();
        try {
            exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
            exchange.sendResponseHeaders(200, 0);
            var out = new BufferedOutputStream(exchange.getResponseBody());
            while (trace.isSubscribed(events)) {
                String event = events.poll(1, TimeUnit.SECONDS);
                // Only a write notices that the page was closed.
                out.write((event == null ? ":\n\n" : "data:" + event + "\n\n").getBytes(UTF_8));
                if (events.isEmpty()) {
                    out.flush();
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            trace.unsubscribe(events);
            pages.release();
        }
    }

    private static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
