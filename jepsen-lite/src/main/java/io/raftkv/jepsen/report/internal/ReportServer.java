package io.raftkv.jepsen.report.internal;

import static io.raftkv.common.LoopbackServer.HTML;
import static io.raftkv.common.LoopbackServer.TEXT;
import static io.raftkv.common.LoopbackServer.send;

import com.sun.net.httpserver.HttpExchange;
import io.raftkv.common.LoopbackServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Serves the reports under a directory to browsers on the same machine. {@code /} is the current overview, or the
 * directory's own report if that is the only one, and any
 * other path the file with that path. Files outside the directory are never served, not even through a symbolic link.
 */
public final class ReportServer implements AutoCloseable {

    private static final String PAGE = "index.html";

    private final Path root;
    private final LoopbackServer server;

    private ReportServer(Path root, LoopbackServer server) {
        this.root = root;
        this.server = server;
    }

    /**
     * Starts to serve on the loopback address, in the background, until it is closed.
     *
     * @param directory must exist
     * @param port 0 for any free port
     * @throws IOException if the directory does not exist, or the port is taken
     */
    public static ReportServer start(Path directory, int port) throws IOException {
        Path root = directory.toRealPath();
        var reports = new ReportServer(root, LoopbackServer.onPort(port));
        reports.server.start("use the address that 'jepsen-lite serve' prints, or localhost", reports::answer);
        return reports;
    }

    /** The address of the overview. */
    public URI address() {
        return server.address();
    }

    /** Stops at once; a page in transit may be cut off. */
    @Override
    public void close() {
        server.close();
    }

    private void answer(HttpExchange exchange) throws IOException {

        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getPath();
        if (!method.equals("GET") && !method.equals("HEAD")) {
            exchange.getResponseHeaders().set("Allow", "GET, HEAD");
            send(exchange, 405, TEXT, "only GET and HEAD\n");
        } else if (path.equals("/") || path.equals("/" + PAGE)) {
            List<String> reports = ReportIndex.pages(root);
            if (reports.contains(PAGE) && (reports.size() == 1 || !path.equals("/"))) {
                sendFile(exchange, "/" + PAGE);
            } else {
                send(exchange, 200, HTML, ReportIndex.page(root));
            }
        } else {
            sendFile(exchange, path);
        }
    }

    private void sendFile(HttpExchange exchange, String path) throws IOException {
        Path file;
        try {
            file = root.resolve(path.substring(1)).toRealPath();
        } catch (InvalidPathException | IOException noSuchFile) {
            sendNotFound(exchange);
            return;
        }
        if (!file.startsWith(root)) {
            sendNotFound(exchange);
        } else if (Files.isDirectory(file) && !path.endsWith("/")) {
            // Without the slash, the links of the page would be one level too high.
            exchange.getResponseHeaders()
                    .set("Location", exchange.getRequestURI().getRawPath() + "/");
            exchange.sendResponseHeaders(301, -1);
        } else if (Files.isDirectory(file)) {
            sendFile(exchange, path + PAGE);
        } else {
            send(exchange, 200, contentType(file), Files.readAllBytes(file));
        }
    }

    /** The same answer for missing and forbidden files. */
    private static void sendNotFound(HttpExchange exchange) throws IOException {
        send(exchange, 404, TEXT, "there is no such file\n");
    }

    private static String contentType(Path file) {
        String name = file.toString().toLowerCase(Locale.ROOT);
        if (name.endsWith(".html")) {
            return HTML;
        }
        return name.endsWith(".gz") || name.endsWith(".zip") ? "application/octet-stream" : TEXT;
    }
}
