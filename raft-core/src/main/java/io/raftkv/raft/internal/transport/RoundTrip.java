package io.raftkv.raft.internal.transport;

import io.raftkv.raft.transport.RoutedMessage;

/** What a message goes through between two servers, without the network: it is encoded to bytes, parsed and checked. */
public final class RoundTrip {

    private static final RoutedMessageCodec CODEC = new RoutedMessageCodec(new Envelopes(1, 1));

    private RoundTrip() {}

    /**
     * The routed message as its receiver gets it.
     *
     * @throws IllegalArgumentException if the receiver refuses it
     */
    public static RoutedMessage of(RoutedMessage sent) {
        byte[] bytes = CODEC.encode(sent).toByteArray();
        Lane lane = sent instanceof RoutedMessage.OfSnapshot ? Lane.SNAPSHOT : Lane.CONSENSUS;
        try {
            return RoutedMessageCodec.decode(sent.from(), sent.to(), lane, MessageDecoder.parse(bytes));
        } catch (MalformedMessageException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }
}
