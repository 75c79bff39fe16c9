package io.raftkv.raft.internal.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftkv.raft.internal.http2.RawClient.Served;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** A client sends valid, damaged and meaningless frames, while the service answers at random. */
class RandomFramesTest {

    @Property(tries = 400)
    void connectionSurvivesOrNamesAnErrorAndLeavesNothingBehind(@ForAll long seed) {
        var random = new Random(seed);
        var client = new RawClient().introduce();
        var answering = new HashSet<Served>();
        var closed = new HashSet<Served>();
        int last = -1;
        for (int step = 0; step < 80 && client.channel.isOpen(); step++) {
            if (last < 0 || random.nextInt(6) == 0) {
                last += 2;
                client.open(last, "grpc-timeout", random.nextInt(1, 9) + "S");
            } else if (random.nextInt(3) == 0) {
                serve(client.calls.get(random.nextInt(client.calls.size())), answering, closed, random);
            } else {
                send(client, 2 * random.nextInt(last / 2 + 1) + 1, random);
            }
            client.pass(Duration.ofMillis(100));
        }

        assertThat(client.channel.isOpen() || client.goodbye() != null).isTrue();
        client.close();
        assertThat(client.calls)
                .allSatisfy(call -> assertThat(call.events)
                        .filteredOn(event -> !event.equals("half-close"))
                        .hasSize(1));
        assertThat(client.allocator.metric().usedDirectMemory()).isZero();
        assertThat(client.allocator.metric().usedHeapMemory()).isZero();
    }

    private static void serve(Served served, Set<Served> answering, Set<Served> closed, Random random) {
        served.call.request(random.nextInt(1, 3));
        if (closed.contains(served)) {
            return;
        }
        if (random.nextInt(4) == 0) {
            closed.add(served);
            served.call.close(Status.OK, new Metadata());
        } else if (answering.add(served)) {
            served.call.sendHeaders(new Metadata());
        } else {
            served.call.sendMessage(new byte[1 << random.nextInt(18)]);
        }
    }

    private static void send(RawClient client, int stream, Random random) {
        var message = RawClient.framed(0, new byte[1 << random.nextInt(17)]);
        var noise = new byte[random.nextBoolean() ? 2 * random.nextInt(7) : random.nextInt(40)];
        random.nextBytes(noise);
        switch (random.nextInt(16)) {
            case 0 -> client.send(random.nextInt(12), random.nextInt(64), random.nextInt(4) == 0 ? 0 : stream, noise);
            case 1 -> client.sendInt(Http2FrameTypes.RST_STREAM, stream, random.nextInt(20));
            case 2, 3 -> client.send(Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream, new byte[0]);
            case 4 -> client.data(stream, noise);
            case 5 -> client.data(stream, Arrays.copyOf(message, random.nextInt(message.length)));
            case 6, 7 -> client.sendInt(Http2FrameTypes.WINDOW_UPDATE, stream, 1 << random.nextInt(31));
            case 8, 9 -> client.sendInt(Http2FrameTypes.WINDOW_UPDATE, 0, 1 << random.nextInt(20));
            case 10 ->
                client.send(Http2FrameTypes.SETTINGS, 0, 0, new byte[] {0, 4, 0, (byte) random.nextInt(3), 0, 0});
            default -> client.data(stream, message);
        }
    }
}
