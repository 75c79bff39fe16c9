package io.raftkv.client.internal;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Builds a JSON object as etcd's encoder does: fields in call order, omitting those that are zero, empty or false. */
public final class EtcdJson {
    private final StringBuilder text = new StringBuilder("{");

    /** An unsigned 64-bit number. */
    public EtcdJson unsigned(String name, long number) {
        return number == 0 ? this : raw(name, Long.toUnsignedString(number));
    }

    /** A number as text, in hexadecimal, whatever its value is. Other programs would round a large number. */
    public EtcdJson hex(String name, long number) {
        return raw(name, quote(Long.toHexString(number)));
    }

    public EtcdJson number(String name, long number) {
        return number == 0 ? this : raw(name, Long.toString(number));
    }

    public EtcdJson flag(String name, boolean flag) {
        return flag ? raw(name, "true") : this;
    }

    public EtcdJson string(String name, String string) {
        return string.isEmpty() ? this : raw(name, quote(string));
    }

    public EtcdJson strings(String name, List<String> strings) {
        return strings.isEmpty()
                ? this
                : raw(name, array(strings.stream().map(EtcdJson::quote).toList()));
    }

    /** Bytes in Base64. */
    public EtcdJson bytes(String name, ByteString bytes) {
        return bytes.isEmpty() ? this : raw(name, base64(bytes));
    }

    public EtcdJson bytes(String name, List<ByteString> all) {
        return raw(name, array(all.stream().map(EtcdJson::base64).toList()));
    }

    /** A field that etcdctl prints whatever its value is. */
    public EtcdJson literal(String name, String value) {
        return raw(name, value);
    }

    public EtcdJson object(String name, Consumer<EtcdJson> members) {
        return raw(name, EtcdJson.of(members));
    }

    public <T> EtcdJson objects(String name, List<T> values, BiConsumer<EtcdJson, T> members) {
        return values.isEmpty() ? this : raw(name, array(values, members));
    }

    public static String of(Consumer<EtcdJson> members) {
        var json = new EtcdJson();
        members.accept(json);
        return json.text.append('}').toString();
    }

    public static <T> String array(List<T> values, BiConsumer<EtcdJson, T> members) {
        return array(values.stream()
                .map(value -> EtcdJson.of(json -> members.accept(json, value)))
                .toList());
    }

    private static String array(List<String> elements) {
        return "[" + String.join(",", elements) + "]";
    }

    private EtcdJson raw(String name, String value) {
        if (text.length() > 1) {
            text.append(',');
        }
        text.append(quote(name)).append(':').append(value);
        return this;
    }

    private static String base64(ByteString bytes) {
        return quote(Base64.getEncoder().encodeToString(bytes.toByteArray()));
    }

    public static String quote(String string) {
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < string.length(); i++) {
            char each = string.charAt(i);
            switch (each) {
                case '"' -> quoted.append("\\\"");
                case '\\' -> quoted.append("\\\\");
                case '\n' -> quoted.append("\\n");
                case '\r' -> quoted.append("\\r");
                case '\t' -> quoted.append("\\t");
                default -> {
                    if (each < ' ') {
                        quoted.append(String.format("\\u%04x", (int) each));
                    } else {
                        quoted.append(each);
                    }
                }
            }
        }
        return quoted.append('"').toString();
    }
}
