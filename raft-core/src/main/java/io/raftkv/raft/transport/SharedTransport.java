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
     * Sets the receiver of freight, before or after the start. Freight is dropped until then.
     *
     * @param receiver called by any thread; must not block
     */
    void onFreight(Consumer<Freight> receiver);

    /** Like {@link #onFreight}, and also passes the nonces that were {@linkplain #carry(Freight, Map) sent with it}. */
    default void onFreightWithNonces(BiConsumer<Freight, Map<Long, Long>> receiver) {
        onFreight(freight -> receiver.accept(freight, Map.of()));
    }

    /**
     * Sets who is told before each message that the transport's own group sends. Freight that is sent at that moment costs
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

    /** Sends freight, with the guarantees of {@link Transport#send(io.raftkv.raft.core.Message)}. */
    void carry(Freight freight);

    /**
     * Sends the message of a group with its sender's {@linkplain Transport#sendsNonces nonces}. If a transport drops them, hosted
     * replicas notice neither a lost disk nor a reused id.
     */
    default void carry(Freight freight, Map<Long, Long> nonces) {
        carry(freight);
    }
}
