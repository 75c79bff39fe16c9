package io.raftkv.server.state;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftkv.client.proto.authpb.Role;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.proto.AuthSettings;
import io.raftkv.server.proto.StoredUser;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The users and roles in {@link Space#META}: {@code auth}, and one record for each user and role. */
final class AuthRecords {
    private static final byte[] SETTINGS = "auth".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] USER = "auth-user/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ROLE = "auth-role/".getBytes(StandardCharsets.US_ASCII);

    private AuthRecords() {}

    static AuthState read(ReadView view) {
        byte[] settings = view.get(Space.META, SETTINGS);
        return settings == null
                ? AuthState.INITIAL
                : new AuthState(
                        parse(AuthSettings.parser(), settings),
                        all(view, USER, StoredUser.parser()),
                        all(view, ROLE, Role.parser()));
    }

    private static <T> NavigableMap<String, T> all(ReadView view, byte[] prefix, Parser<T> parser) {
        var all = new TreeMap<String, T>();
        for (var record : view.records(prefix, Map::entry)) {
            byte[] key = record.getKey();
            var name = new String(key, prefix.length, key.length - prefix.length, StandardCharsets.UTF_8);
            all.put(name, parse(parser, record.getValue()));
        }
        return all;
    }

    /** Writes what differs between the stored state and the next one. */
    static void replace(StoreTransaction transaction, AuthState stored, AuthState next) {
        transaction.put(Space.META, SETTINGS, next.settings().toByteArray());
        replace(transaction, USER, stored.users(), next.users());
        replace(transaction, ROLE, stored.roles(), next.roles());
    }

    private static void replace(
            StoreTransaction transaction,
            byte[] prefix,
            Map<String, ? extends MessageLite> stored,
            Map<String, ? extends MessageLite> next) {
        for (String name : stored.keySet()) {
            if (!next.containsKey(name)) {
                transaction.delete(Space.META, key(prefix, name));
            }
        }
        next.forEach((name, record) -> {
            if (!record.equals(stored.get(name))) {
                transaction.put(Space.META, key(prefix, name), record.toByteArray());
            }
        });
    }

    private static byte[] key(byte[] prefix, String name) {
        byte[] suffix = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(prefix, prefix.length + suffix.length);
        System.arraycopy(suffix, 0, key, prefix.length, suffix.length);
        return key;
    }

    private static <T> T parse(Parser<T> parser, byte[] record) {
        try {
            return parser.parseFrom(record);
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedStoreException("the store is damaged: the record of a user or a role cannot be read", e);
        }
    }
}
