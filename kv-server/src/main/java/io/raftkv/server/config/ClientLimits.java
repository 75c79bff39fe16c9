package io.raftkv.server.config;

/**
 * How much all clients together may ask of this server at the same time. Requests beyond a limit are refused, so
 * that no client can stop the server.
 *
 * @param maxWaitingRequests the maximum number of requests that wait for their responses
 * @param maxOpenStreams the maximum number of streams, and of clients that wait for a lock
 * @param maxWatches the maximum number of watches; their memory is limited, too
 * @param maxWatchesPerConnection the maximum number of watches on one connection
 */
public record ClientLimits(int maxWaitingRequests, int maxOpenStreams, int maxWatches, int maxWatchesPerConnection) {

    /** The upper bound of {@code maxWaitingRequests}, because the queue for so many requests is allocated at the start. */
    private static final int MAX_WAITING_REQUESTS = 1 << 20;

    /** The defaults of the flags. */
    public static final ClientLimits DEFAULTS = new ClientLimits(16_384, 50_000, Integer.MAX_VALUE, 10_000);

    /**
     * Checks all values.
     *
     * @throws StartRefusedException if a value is out of bounds
     */
    public ClientLimits {
        if (maxWaitingRequests < 1 || maxWaitingRequests > MAX_WAITING_REQUESTS) {
            throw new StartRefusedException(
                    "--max-waiting-requests " + maxWaitingRequests + ": must be between 1 and " + MAX_WAITING_REQUESTS);
        }
        Flag.requireAtLeastOne("--max-open-streams", maxOpenStreams);
        Flag.requireAtLeastOne("--max-watches", maxWatches);
        Flag.requireAtLeastOne("--max-watches-per-connection", maxWatchesPerConnection);
    }

    /**
     * The limits of each keyspace besides the first: a quarter of the requests and streams that they may have together.
     */
    public ClientLimits ofOneKeyspace() {
        return new ClientLimits(
                Math.ceilDiv(maxWaitingRequests, 4),
                Math.ceilDiv(maxOpenStreams, 4),
                maxWatches,
                maxWatchesPerConnection);
    }
}
