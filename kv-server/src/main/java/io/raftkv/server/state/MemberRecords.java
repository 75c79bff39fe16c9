package io.raftkv.server.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.proto.MemberAttributes;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The attributes that members have announced, and the ids of members whose removal was requested, with one record
 * for each in {@link Space#META}. They are stored with the {@link StoreState} because they are changed through the
 * log, and so must be as durable as the applied index.
 */
final class MemberRecords {
    private static final byte[] PREFIX = "member/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] RETIRED = "retired/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] MARK = {1};

    private MemberRecords() {}

    static void put(StoreTransaction transaction, MemberAttributes attributes) {
        transaction.put(Space.META, BigEndian.append(PREFIX, attributes.getId()), attributes.toByteArray());
    }

    /** The attributes of a member, or null if it has announced none. */
    static @Nullable MemberAttributes get(ReadView view, long id) {
        var value = view.get(Space.META, BigEndian.append(PREFIX, id));
        return value == null ? null : decode(value);
    }

    /** The attributes of all members, ordered by their ids as unsigned numbers. */
    static List<MemberAttributes> all(ReadView view) {
        return view.records(PREFIX, (key, value) -> decode(value));
    }

    /** A retired id is never given to another member, so the votes of two members are never confused. */
    static void retire(StoreTransaction transaction, long id) {
        transaction.put(Space.META, BigEndian.append(RETIRED, id), MARK);
    }

    static boolean isRetired(ReadView view, long id) {
        return view.get(Space.META, BigEndian.append(RETIRED, id)) != null;
    }

    static SortedSet<Long> retired(ReadView view) {
        return new TreeSet<>(view.records(RETIRED, (key, mark) -> BigEndian.getLong(key, RETIRED.length)));
    }

    private static MemberAttributes decode(byte[] value) {
        try {
            return MemberAttributes.parseFrom(value);
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedStoreException("the store is damaged: the record of a member cannot be read", e);
        }
    }
}
