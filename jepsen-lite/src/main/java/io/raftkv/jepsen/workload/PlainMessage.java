package io.raftkv.jepsen.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts messages of etcd's API to the plain data of a history: fields have the names of the JSON form, and those with
 * their default value are left out. So are headers, because they name the member and differ between runs. Each
 * byte of a key or a value becomes one character, which loses nothing and keeps their order.
 */
final class PlainMessage {

    private PlainMessage() {}

    static Map<String, Object> of(Message message) {
        var fields = new TreeMap<String, Object>();
        message.getAllFields().forEach((field, value) -> {
            if (!(value instanceof ResponseHeader)) {
                fields.put(field.getJsonName(), plain(value));
            }
        });
        return fields;
    }

    /** The bytes for which a text of a history stands. */
    static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }

    private static Object plain(Object value) {
        return switch (value) {
            case Message message -> of(message);
            case List<?> list -> list.stream().map(PlainMessage::plain).toList();
            case ByteString bytes -> bytes.toString(StandardCharsets.ISO_8859_1);
            case EnumValueDescriptor word -> word.getName();
            case Integer number -> number.longValue();
            default -> value;
        };
    }
}
