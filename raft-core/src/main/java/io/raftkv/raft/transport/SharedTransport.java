package io.raftkv.raft.transport;

import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A transport whose connections also carry the messages of other groups. The servers of its own group are the hosts of
 * those groups.
 */
public interface SharedTransport extends Transport {

    /**
     * Sets the receiver of freight, before or after the start. Freight is dropped until then.
     *
     * @param receiver called by any thread; must not block
     */
    void onFreight(Consumer<Freight> receiver);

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
}
