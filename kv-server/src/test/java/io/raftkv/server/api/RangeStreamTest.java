package io.raftkv.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortOrder;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RangeStreamResponse;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.kv.RangeParts;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Streams a range of several parts. {@link io.raftkv.server.api.port.ChargedCallsTest} checks their memory. */
class RangeStreamTest {
    private static final int KEYS = 2_000;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[3_500]);

    private final SimulatedMember member = new SimulatedMember();
    private final KvService service = new KvService(member.replicated(), RangeParts.PART_BYTES);
    private final TestCall<RangeStreamResponse> call = new TestCall<>();

    @BeforeEach
    void write() {
        member.store().respondWith(new ResponseHeaders(0xc1, 0xa1, () -> 7)::at);
        for (int i = 0; i < KEYS; i++) {
            member.await(member.replicated()
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("key-%04d".formatted(i)))
                            .setValue(VALUE)
                            .build()));
        }
    }

    private static RangeRequest.Builder everything() {
        var zero = ByteString.copyFrom(new byte[1]);
        return RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero);
    }

    private void begin(RangeRequest.Builder request) {
        service.rangeStream(request.build(), call);
        settle();
    }

    private void settle() {
        member.letPass(Duration.ofSeconds(1));
    }

    @Test
    void clientReceivesTheWholeRange() {
        begin(everything());

        assertThat(call.end()).isEqualTo(Status.OK);
        assertThat(call.responses()).hasSizeGreaterThan(3);
        var merged = RangeResponse.newBuilder();
        call.responses().forEach(response -> merged.mergeFrom(response.getRangeResponse()));
        assertThat(merged.getKvsList())
                .hasSize(KEYS)
                .isSortedAccordingTo((one, other) ->
                        one.getKey().toStringUtf8().compareTo(other.getKey().toStringUtf8()));
        assertThat(merged.getCount()).isEqualTo(KEYS);
        assertThat(merged.getMore()).isFalse();
        assertThat(merged.getHeader()).isEqualTo(new ResponseHeaders(0xc1, 0xa1, () -> 7).at(KEYS + 1));
    }

    @Test
    void slowClientGetsOnePartAtATime() {
        call.readSlowly();
        begin(everything());
        assertThat(call.responses()).hasSize(1);

        while (call.end() == null) {
            int before = call.responses().size();
            call.read();
            settle();
            assertThat(call.responses()).hasSize(before + 1);
        }
        assertThat(call.end()).isEqualTo(Status.OK);
    }

    @Test
    void cancelledCallGetsNoFurtherPart() {
        call.readSlowly();
        begin(everything());
        call.cancel();
        call.read();
        settle();

        assertThat(call.responses()).hasSize(1);
    }

    @Test
    void sortedRangeIsRefusedWithEtcdsMessage() {
        begin(everything().setSortOrder(SortOrder.DESCEND));

        assertThat(call.end().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
        assertThat(call.end().getDescription()).isEqualTo("RangeStream does not support custom sort orders");
    }
}
