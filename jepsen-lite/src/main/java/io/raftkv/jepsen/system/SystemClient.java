package io.raftkv.jepsen.system;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A client of one server. It gets one request at a time, always on the same thread. */
@FunctionalInterface
public interface SystemClient {

    /**
     * Performs a request such as {@code {type=write, key=3, value=4}}. Numbers are of the type {@link Long}. If this throws an
     * exception or takes too long, the outcome is {@code info}, and the client is interrupted, closed and replaced. An
     * {@link Error}, such as a failed assertion, ends the test.
     *
     * @return a map whose {@code type} is {@code ok}, {@code fail} or {@code info}, with the fields of the workload's response
     */
    Map<String, ? extends @Nullable Object> invoke(Map<String, Object> request) throws Exception;

    /** Releases the connection. This is called on another thread, perhaps during a request. */
    default void close() throws Exception {}

    /** Makes the clients of a test. Safe for use by many threads. */
    @FunctionalInterface
    interface Connector {
        /** An exception makes one operation fail, and the next one tries again. */
        SystemClient connect(Server server) throws Exception;
    }

    /** A server of the test. */
    interface Server {
        /** The name, such as {@code n1}. */
        String name();

        /**
         * The address at which this JVM reaches a port of the server. It is not the one that the server knows.
         *
         * @param port one of the names in the file
         * @throws IllegalArgumentException if there is no such port
         */
        InetSocketAddress address(String port);

        /** All servers, for a client that follows redirects. */
        List<Server> all();
    }
}
