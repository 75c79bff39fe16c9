package io.raftkv.raft.transport;

import io.raftkv.common.Internal;

/** What a message goes through between two servers, without the network: it is encoded to bytes, parsed and checked. */
@Internal
public final class RoundTrip {

    private static final FreightCodec CODEC = new FreightCodec(new Envelopes(1, 1));

    private RoundTrip() {}

    /**
     * The freight as its receiver gets it.
     *
     * @throws IllegalArgumentException if the receiver refuses it
     */
    public static Freight of(Freight sent) {
        byte[] bytes = CODEC.encode(sent).toByteArray();
        Lane lane = sent instanceof Freight.OfSnapshot ? Lane.SNAPSHOT : Lane.CONSENSUS;
        try {
            return FreightCodec.decode(sent.from(), sent.to(), lane, MessageDecoder.parse(bytes));
        } catch (MalformedMessageException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }
}
