package io.raftkv.server.observe;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Maps paths to pages. Immutable and safe for use by any thread. */
public final class HttpEndpoints {

    /**
     * The paths that stand for the server itself. Load balancers such as HAProxy ask for the options of one of them, and
     * consider the server dead if it refuses.
     */
    private static final Set<String> SERVER = Set.of("/", "*");

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int INTERNAL_SERVER_ERROR = 500;

    /** The header, and the key of gRPC's metadata, that names a keyspace. */
    public static final String KEYSPACE_HEADER = "raftkv-keyspace";

    /** The pages that each keyspace has for itself. All others concern the machine. */
    private static final Pattern OF_KEYSPACE = Pattern.compile("/health|/readyz(/.*)?");

    /** Finds the keyspace for a page. */
    @FunctionalInterface
    public interface Keyspaces {
        /**
         * The page of the keyspace that a request selects. Must neither block nor fail.
         *
         * @param host the header {@code Host}
         * @param names the values of {@link #KEYSPACE_HEADER}
         */
        CompletionStage<HttpAnswer> answer(String uri, @Nullable String host, List<String> names);
    }

    private final Map<String, HttpPage> pages;
    private final @Nullable Keyspaces keyspaces;

    /** The pages by path, such as {@code /health}. */
    public HttpEndpoints(Map<String, HttpPage> pages) {
        this(pages, null);
    }

    private HttpEndpoints(Map<String, HttpPage> pages, @Nullable Keyspaces keyspaces) {
        this.pages = Map.copyOf(pages);
        this.keyspaces = keyspaces;
    }

    /** The same pages, for a server with several keyspaces. */
    public HttpEndpoints with(Keyspaces others) {
        return new HttpEndpoints(pages, others);
    }

    /** The same pages, for the port of one keyspace. */
    public HttpEndpoints onPortOf(String keyspace) {
        var own = new HashMap<>(pages);
        own.replaceAll((path, page) -> page.onPortOf(keyspace));
        return new HttpEndpoints(own, keyspaces);
    }

    /** Like {@link #answer(String, String)}, for the keyspace that the headers select. */
    CompletionStage<HttpAnswer> answer(String method, String uri, HttpHeaders headers, @Nullable SSLSession session) {
        boolean isRead = method.equals("GET") || method.equals("HEAD");
        return keyspaces != null && isRead && OF_KEYSPACE.matcher(path(uri)).matches()
                ? keyspaces.answer(uri, headers.get(HttpHeaderNames.HOST), headers.getAll(KEYSPACE_HEADER))
                : answer(method, uri, new HttpPage.Credentials(headers.get(HttpHeaderNames.AUTHORIZATION), session));
    }

    /**
     * Answers a request. The future never fails.
     *
     * @param method as in the request, such as {@code GET}
     * @param uri path and query as in the request
     */
    public CompletionStage<HttpAnswer> answer(String method, String uri) {
        return answer(method, uri, HttpPage.Credentials.NONE);
    }

    private CompletionStage<HttpAnswer> answer(String method, String uri, HttpPage.Credentials client) {
        int questionMark = uri.indexOf('?');
        var path = path(uri);
        var page = pages.get(path);
        if (method.equals("OPTIONS") && (page != null || SERVER.contains(path))) {
            return CompletableFuture.completedFuture(HttpAnswer.text(OK, "ok"));
        }
        if (page == null) {
            return CompletableFuture.completedFuture(HttpAnswer.text(
                    NOT_FOUND,
                    "404: no such page; the pages are "
                            + pages.keySet().stream().sorted().toList()));
        }
        if (!methods(page).contains(method)) {
            return CompletableFuture.completedFuture(
                    HttpAnswer.text(METHOD_NOT_ALLOWED, "405: " + path + " supports only " + page.method()));
        }
        return page.answer(questionMark < 0 ? "" : uri.substring(questionMark + 1), client)
                .exceptionally(failure -> HttpAnswer.text(INTERNAL_SERVER_ERROR, "500: " + failure));
    }

    /**
     * The methods that the page at {@code uri} supports, for the header {@code Allow}.
     */
    List<String> methods(String uri) {
        var page = pages.get(path(uri));
        return page == null ? List.of("OPTIONS") : methods(page);
    }

    private static List<String> methods(HttpPage page) {
        return page.method().equals("GET") ? List.of("GET", "HEAD", "OPTIONS") : List.of(page.method(), "OPTIONS");
    }

    private static String path(String uri) {
        int questionMark = uri.indexOf('?');
        return questionMark < 0 ? uri : uri.substring(0, questionMark);
    }
}
