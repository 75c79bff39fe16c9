package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvException;
import io.raftkv.client.Op;
import io.raftkv.client.OutcomeUnknownException;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.UnavailableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The keys of one keyspace, which are written once and then overwritten in random order, and the values that they must
 * have. A value follows from its key and its transaction's number, so none is kept. For one thread at a time.
 */
final class OverwrittenKeys {

    enum Outcome {
        ACCEPTED,
        NO_SPACE,
        UNKNOWN
    }

    private static final String PREFIX = "k/";
    private static final int TXN_BYTES = 1_000_000;

    /** About what a store needs for a key and its revision. */
    private static final int OVERHEAD_BYTES = 64;

    private final SmallDiskCluster cluster;
    private final String keyspace;
    private final SplittableRandom random;
    private final int[] sizes;

    /** For each key, the last acknowledged transaction that wrote it, or 0. */
    private final int[] acknowledged;

    private final Set<Integer> unknown = new HashSet<>();
    private int transactions;
    private int firstLive;
    private int created;
    private long writtenBytes;

    OverwrittenKeys(SmallDiskCluster cluster, String keyspace, FullDiskDraw draw, SplittableRandom random) {
        this.cluster = cluster;
        this.keyspace = keyspace;
        this.random = random;
        var drawn = IntStream.builder();
        double ratio = (double) draw.largestValue() / draw.smallestValue();
        long left = draw.liveBytes() / draw.keyspaces().size();
        while (left > 0) {
            int size = (int) (draw.smallestValue() * Math.pow(ratio, random.nextDouble()));
            drawn.add(size);
            left -= size + OVERHEAD_BYTES;
        }
        sizes = drawn.build().toArray();
        acknowledged = new int[sizes.length];
    }

    String keyspace() {
        return keyspace;
    }

    boolean areAllCreated() {
        return created == sizes.length;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    long liveBytes() {
        return Arrays.stream(sizes, firstLive, created)
                .mapToLong(size -> size + OVERHEAD_BYTES)
                .sum();
    }

    /** Sends one transaction of puts. */
    Outcome write() {
        int number = ++transactions;
        var keys = new LinkedHashSet<Integer>();
        long bytes = 0;
        for (int i = 0; i < SmallDiskCluster.MAX_TXN_OPS && (areAllCreated() || created + i < sizes.length); i++) {
            int key = areAllCreated() ? random.nextInt(firstLive, sizes.length) : created + i;
            if (i > 0 && bytes + sizes[key] > TXN_BYTES) {
                break;
            }
            bytes += keys.add(key) ? sizes[key] + OVERHEAD_BYTES : 0;
        }
        try {
            cluster.client(keyspace)
                    .txn(Txn.when()
                            .then(keys.stream()
                                    .map(key -> Put.of(name(key), value(key, number)))
                                    .toArray(Op[]::new)));
        } catch (OutcomeUnknownException | UnavailableException failure) {
            unknown.add(number);
            return Outcome.UNKNOWN;
        } catch (KvException refusal) {
            assertThat(refusal).hasMessageContaining("space exceeded");
            return Outcome.NO_SPACE;
        }
        keys.forEach(key -> acknowledged[key] = number);
        created = Math.min(sizes.length, created + keys.size());
        writtenBytes += bytes;
        return Outcome.ACCEPTED;
    }

    /** Deletes a share of the keys for good. The disk may have been full before all were created. */
    void delete(int percent) {
        int end = firstLive + (created - firstLive) * percent / 100;
        if (end > firstLive) {
            var range = KeyRange.between(name(firstLive), name(end));
            cluster.insist("a deletion", keyspace, client -> client.delete(Delete.of(range)));
            firstLive = end;
        }
    }

    void assertLastAcknowledgedValuesOn(TestMember member) {
        var found = new BitSet();
        var wrong = new ArrayList<String>();
        cluster.insist("a read from " + member.name(), keyspace, any -> {
            found.clear();
            wrong.clear();
            for (var page : cluster.client(member, keyspace).getInPages(Get.of(KeyRange.prefix(PREFIX)))) {
                for (var pair : page.pairs()) {
                    int key = Integer.parseInt(pair.key().toStringUtf8().substring(PREFIX.length()));
                    int number = pair.value().asReadOnlyByteBuffer().getInt();
                    // A transaction without an answer may take effect at any later time.
                    boolean expected = (key >= firstLive && number == acknowledged[key]) || unknown.contains(number);
                    if (!expected || !pair.value().equals(value(key, number))) {
                        wrong.add(key + " from transaction " + number + " instead of " + acknowledged[key]);
                    }
                    found.set(key);
                }
            }
            return found;
        });
        String where = " in keyspace " + keyspace + " on " + member.name();
        assertThat(wrong.stream().limit(5)).as("wrong or deleted keys" + where).isEmpty();
        assertThat(found.nextClearBit(firstLive))
                .as("the first missing key" + where)
                .isGreaterThanOrEqualTo(created);
    }

    private static ByteString name(int key) {
        return ByteString.copyFromUtf8(
                PREFIX + Integer.toString(100_000_000 + key).substring(1));
    }

    /** Random bytes, which cannot be compressed. */
    private ByteString value(int key, int transaction) {
        var value = new byte[sizes[key]];
        new SplittableRandom((long) transaction << 32 | key).nextBytes(value);
        ByteBuffer.wrap(value).putInt(transaction);
        return ByteString.copyFrom(value);
    }
}
