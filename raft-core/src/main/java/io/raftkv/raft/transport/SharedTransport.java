package io.raftkv.raft.transport;

import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A transport whose connections also carry the messages of other groups. The servers of its own group are the hosts of
 * those groups.
 */
public interface SharedTransport extends Transport {

    /** The most that one nonce adds to a message. */
    int NONCE_BYTES = 21;

    /**
     * Sets the receiver of routed messages, before or after the start. They are dropped until then.
     *
     * @param receiver called by any thread; must not block
     */
    void onRoutedMessage(Consumer<RoutedMessage> receiver);

    /** Like {@link #onRoutedMessage}, and also passes the nonces that were {@linkplain #carry(RoutedMessage, Map) sent with it}. */
    default void onRoutedMessageWithNonces(BiConsumer<RoutedMessage, Map<Long, Long>> receiver) {
        onRoutedMessage(routed -> receiver.accept(routed, Map.of()));
    }

    /**
     * Sets who is told before each message that the transport's own group sends. A routed message that is sent at that moment costs
     * least, because both ends are awake anyway. A transport need not tell anyone.
     *
     * @param listener called by any thread; must not block
     */
    default void beforeOwnMessage(Runnable listener) {}

    /**
     * Sets who is told of a host that refuses connections; see {@link Transport.Receiver#suspect}.
     *
     * @param listener called by any thread; must not block
     */
    default void onSuspect(LongConsumer listener) {}

    /** The id of the transport's own group, which no other group can have; 0 if it needs none. */
    default long ownGroup() {
        return 0;
    }

    /** Sends a routed message, with the guarantees of {@link Transport#send(io.raftkv.raft.core.Message)}. */
    void carry(RoutedMessage routed);

    /**
     * Sends the message of a group with its sender's {@linkplain Transport#sendsNonces nonces}. If a transport drops them, hosted
     * replicas notice neither a lost disk nor a reused id.
     */
    default void carry(RoutedMessage routed, Map<Long, Long> nonces) {
        carry(routed);
    }
}
