package io.raftkv.server.observe;

import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A page that is read with GET, or an action that uses another method. */
@FunctionalInterface
public interface HttpPage {

    /** The HTTP method of this page. A page for GET also answers HEAD. */
    default String method() {
        return "GET";
    }

    /**
     * The response to a request. Must not block, because a network thread calls this; slow pages complete the future
     * later, on any thread. A failure becomes status 500 with its message.
     *
     * @param query the query without the leading {@code ?}; empty if there is none
     */
    CompletionStage<HttpAnswer> answer(String query);

    /** The same for a page that shows more to some clients. */
    default CompletionStage<HttpAnswer> answer(String query, Credentials client) {
        return answer(query);
    }

    /**
     * What a client has presented to prove its identity.
     *
     * @param authorization the header of that name
     * @param session null without TLS
     */
    record Credentials(
            @Nullable String authorization, @Nullable SSLSession session) {
        public static final Credentials NONE = new Credentials(null, null);
    }

    /** This page for the port of one keyspace, whose clients must learn nothing about the other keyspaces. */
    default HttpPage onPortOf(String keyspace) {
        return this;
    }
}
