package io.raftkv.raft.transport;

import java.util.function.Consumer;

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

    /** Sends freight, with the guarantees of {@link Transport#send(io.raftkv.raft.core.Message)}. */
    void carry(Freight freight);
}
