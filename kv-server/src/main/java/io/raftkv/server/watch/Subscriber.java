package io.raftkv.server.watch;

import com.google.protobuf.ByteString;

/** The client of a {@link WatchStream}. Called only by the loop of {@link Watches}, never concurrently. */
public interface Subscriber {

    /**
     * Whether the client accepts more events now. If this returns false, call {@link WatchStream#ready()} as soon as
     * the client accepts events again.
     */
    boolean isReady();

    /**
     * Whether there is memory for a response with so many bytes of events. If this returns false, call {@link
     * WatchStream#ready()} as soon as there is.
     */
    default boolean reserve(long bytes) {
        return true;
    }

    /** Sends an encoded {@code WatchResponse}. Does nothing if the client has disconnected. */
    void send(ByteString response);

    /** Called when a request of the client was processed, so that the client may send another one. */
    void requestDone();

    /** Ends the stream at the client's request. */
    void end();

    /** Ends the stream because this member can no longer serve it. The client can open a new one. */
    void fail();
}
