package io.raftkv.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Serves pages to browsers on this machine. It refuses requests with a foreign {@code Host} or {@code Origin}, because web sites
 * could send these, directly or by pointing their names at 127.0.0.1.
 */
public final class LoopbackServer implements AutoCloseable {

    public static final String TEXT = "text/plain; charset=utf-8";
    public static final String HTML = "text/html; charset=utf-8";

    private static final String HOST = "127.0.0.1";

    /** With any port, because a tunnel may forward another one. */
    private static final Pattern LOCAL = Pattern.compile("(?i)(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d+)?");

    private static final int QUICK_MILLIS = 100;

    /** Browsers let a hidden page ask only once a minute. */
    private static final int KEPT_MINUTES = 3;

    /** The result of a command, with a status of HTTP. */
    public record Reply(int status, String text) {}

    private final Map<String, CompletableFuture<Reply>> pending = new ConcurrentHashMap<>();
    private final AtomicLong lastTicket = new AtomicLong();
    private final String root;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("page-", 1).daemon().factory());

    private LoopbackServer(int port, String root) throws IOException {
        this.root = root;
        System.setProperty("sun.net.httpserver.nodelay", "true"); // otherwise an answer can wait for 40 ms
        this.server = HttpServer.create(new InetSocketAddress(HOST, port), 0);
    }

    /** Listens on a port, or with 0 on any free one, for all users of this machine. */
    public static LoopbackServer onPort(int port) throws IOException {
        return new LoopbackServer(port, "/");
    }

    /** Listens on a free port. Every path begins with a random token, so only those who know the address are served. */
    public static LoopbackServer withToken() throws IOException {
        byte[] token = new byte[16];
        new SecureRandom().nextBytes(token);
        return new LoopbackServer(0, "/" + HexFormat.of().formatHex(token) + "/");
    }

    /**
     * Begins to answer.
     *
     * @param refusal tells the sender of a refused request what to do
     * @param handler gets the other requests, on several threads at once
     */
    public void start(String refusal, HttpHandler handler) {
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                var headers = exchange.getResponseHeaders();
                headers.set("Referrer-Policy", "same-origin");
                headers.set("X-Content-Type-Options", "nosniff");
                headers.set("Cache-Control", "no-store");
                if (isAllowed(exchange)) {
                    handler.handle(exchange);
                } else {
                    send(exchange, 403, TEXT, refusal);
                }
            }
        });
        server.start();
    }

    /** The address below which everything is served. It ends with a slash. */
    public URI address() {
        return URI.create("http://" + HOST + ":" + server.getAddress().getPort() + root);
    }

    /** The path of a request relative to {@link #address}, not decoded. */
    public String pathOf(HttpExchange exchange) {
        return exchange.getRequestURI().getRawPath().substring(root.length());
    }

    private boolean isAllowed(HttpExchange exchange) {
        var headers = exchange.getRequestHeaders();
        String host = String.join(",", headers.getOrDefault("Host", List.of()));
        byte[] path = String.valueOf(exchange.getRequestURI().getRawPath()).getBytes(UTF_8);
        return (root.equals("/")
                        ? LOCAL.matcher(host).matches()
                        : host.equals(address().getAuthority()))
                && (!headers.containsKey("Origin") || List.of("http://" + host).equals(headers.get("Origin")))
                && MessageDigest.isEqual(root.getBytes(UTF_8), Arrays.copyOf(path, root.length()));
    }

    /** Sends a whole response. */
    public static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        send(exchange, status, type, text.getBytes(UTF_8));
    }

    /** Sends a whole response; to {@code HEAD}, only its headers. */
    public static void send(HttpExchange exchange, int status, String type, byte[] body) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        if (exchange.getRequestMethod().equals("HEAD") || body.length == 0) {
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(body.length));
            exchange.sendResponseHeaders(status, -1);
        } else {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /**
     * Executes a command and sends its reply. With the query {@code poll}, a slow one gets status 202 and a ticket for {@link
     * #sendReply} instead, because a few waiting requests would take all connections of a browser.
     */
    public void execute(HttpExchange exchange, Supplier<Reply> command) throws IOException {
        var reply = CompletableFuture.supplyAsync(command, threads)
                .exceptionally(failure -> new Reply(500, "the command has failed: " + failure.getCause()));
        if ("poll".equals(exchange.getRequestURI().getRawQuery())) {
            String ticket = Long.toString(lastTicket.incrementAndGet());
            Reply first = reply.copy()
                    .completeOnTimeout(new Reply(202, ticket), QUICK_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
            if (first.status() == 202) {
                pending.put(ticket, reply);
                var _ = reply.thenRunAsync(
                        () -> pending.remove(ticket),
                        CompletableFuture.delayedExecutor(KEPT_MINUTES, TimeUnit.MINUTES));
            }
            send(exchange, first);
        } else {
            send(exchange, reply.join());
        }
    }

    /** Answers a request whose query is a ticket of {@link #execute}: with the command's reply, or again with status 202. */
    public void sendReply(HttpExchange exchange) throws IOException {
        String ticket = String.valueOf(exchange.getRequestURI().getRawQuery());
        var reply = pending.get(ticket);
        send(
                exchange,
                reply == null ? new Reply(404, "the answer is no longer kept") : reply.getNow(new Reply(202, ticket)));
    }

    private static void send(HttpExchange exchange, Reply reply) throws IOException {
        send(exchange, reply.status(), TEXT, reply.text());
    }

    /** Stops at once; a page in transit may be cut off. */
    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
