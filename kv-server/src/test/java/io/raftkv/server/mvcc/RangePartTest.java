package io.raftkv.server.mvcc;

import static io.raftkv.server.mvcc.Requests.everything;
import static io.raftkv.server.mvcc.Requests.get;
import static io.raftkv.server.mvcc.Requests.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortOrder;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortTarget;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.server.mvcc.RangeReader.RangePart;
import io.raftkv.server.permissions.Caller;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ranges that are read in parts. */
class RangePartTest {
    private static final int KEYS = 50;

    /** About four pairs. */
    private static final long PART_BYTES = 1_000;

    private final TestStore store = new TestStore();

    @BeforeEach
    void write() throws KvException {
        for (int i = 0; i < KEYS; i++) {
            store.put("key-%02d".formatted(i), "value " + (KEYS - i));
        }
    }

    static List<RangeRequest.Builder> requests() {
        return List.of(
                everything(),
                everything().setLimit(1),
                everything().setLimit(13),
                everything().setLimit(KEYS),
                everything().setLimit(1_000),
                everything().setKeysOnly(true),
                everything().setCountOnly(true),
                everything().setRevision(20),
                everything().setSortOrder(SortOrder.ASCEND),
                range("key-10", "key-30").setLimit(19),
                range("key-10", "key-30"),
                range("key-30", "key-10"),
                get("key-10"),
                get("nothing"));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void partsTogetherAreTheWholeResponse(RangeRequest.Builder request) throws KvException {
        var merged = RangeResponse.newBuilder();
        long count = 0;
        for (RangePart part : parts(request.build())) {
            merged.mergeFrom(part.response());
            count += part.rest() == null
                    ? part.response().getCount()
                    : part.response().getKvsCount();
        }
        assertThat(merged.setCount(count).build())
                .isEqualTo(store.range(request).toBuilder().clearHeader().build());
    }

    @Test
    void partEndsOnceItIsLargeEnough() throws KvException {
        assertThat(parts(everything().build()))
                .hasSizeGreaterThan(10)
                .allSatisfy(
                        part -> assertThat(part.response().getSerializedSize()).isLessThanOrEqualTo((int) PART_BYTES));
    }

    @Test
    void writesBetweenTwoPartsAreNotSeen() throws KvException {
        var before = store.range(everything()).getKvsList();
        var first =
                store.store.keys().rangePart(everything().build(), Caller.MEMBER, PART_BYTES, ResponseLimit.UNLIMITED);
        store.put("key-49", "later");
        store.put("key-50", "later");
        store.delete(Requests.delete("key-20", "key-40"));

        var pairs = new ArrayList<KeyValue>(first.response().getKvsList());
        parts(first.rest()).forEach(part -> pairs.addAll(part.response().getKvsList()));
        assertThat(pairs).isEqualTo(before);
    }

    @Test
    void partOfACompactedRevisionIsRefused() throws KvException {
        var first =
                store.store.keys().rangePart(everything().build(), Caller.MEMBER, PART_BYTES, ResponseLimit.UNLIMITED);
        store.put("key-00", "later");
        store.compact(store.revision());

        assertRefused(first.rest().toBuilder(), KvError.COMPACTED);
    }

    /** As in etcd, each part is sorted by itself. Each pair is sent once, regardless of the order within a part. */
    @Test
    void sortTargetWithoutAnOrderSortsEachPart() throws KvException {
        var parts = parts(everything().setSortTarget(SortTarget.VALUE).build());

        assertThat(parts)
                .allSatisfy(part -> assertThat(part.response().getKvsList())
                        .extracting(pair -> pair.getValue().toStringUtf8())
                        .isSorted());
        assertThat(parts.stream().flatMap(part -> part.response().getKvsList().stream()))
                .containsExactlyInAnyOrderElementsOf(store.range(everything()).getKvsList());
    }

    @Test
    void requestThatNeedsTheWholeIntervalFirstIsRefused() {
        assertRefused(everything().setSortOrder(SortOrder.DESCEND), KvError.SORTED_STREAM);
        assertRefused(everything().setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.ASCEND), KvError.SORTED_STREAM);
        assertRefused(everything().setMinModRevision(1), KvError.FILTERED_STREAM);
        assertRefused(everything().setSortOrderValue(9), KvError.INVALID_SORT_OPTION);
    }

    @Test
    void partThatDoesNotFitIntoMemoryIsRefused() {
        assertThatThrownBy(() ->
                        store.store.keys().rangePart(everything().build(), Caller.MEMBER, PART_BYTES, bytes -> false))
                .isInstanceOfSatisfying(
                        KvException.class,
                        refused -> assertThat(refused.error()).isEqualTo(KvError.ANSWER_TOO_LARGE));
    }

    private List<RangePart> parts(RangeRequest request) throws KvException {
        var parts = new ArrayList<RangePart>();
        for (var rest = request; rest != null; rest = parts.getLast().rest()) {
            parts.add(store.store.keys().rangePart(rest, Caller.MEMBER, PART_BYTES, ResponseLimit.UNLIMITED));
        }
        return parts;
    }

    private void assertRefused(RangeRequest.Builder request, KvError error) {
        assertThatThrownBy(() -> store.store
                        .keys()
                        .rangePart(request.build(), Caller.MEMBER, PART_BYTES, ResponseLimit.UNLIMITED))
                .isInstanceOfSatisfying(
                        KvException.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
    }
}
