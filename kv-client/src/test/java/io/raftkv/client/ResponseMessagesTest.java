package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ResponseMessagesTest {
    private static final Map<String, String> RENAMED =
            Map.of("TTL", "ttl|remaining", "grantedTTL", "granted", "hash_revision", "revision");

    /** Leaves out the response of a watch, whose numbers only the watcher needs. */
    static Stream<Method> conversions() {
        return Stream.of(ResponseMessages.class.getDeclaredMethods())
                .filter(method -> method.getName().equals("of") && method.getParameterCount() == 1)
                .filter(method -> Message.class.isAssignableFrom(method.getParameterTypes()[0]))
                .filter(method -> method.getReturnType() != WatchEvents.class);
    }

    @ParameterizedTest
    @MethodSource("conversions")
    void eachNumberReachesItsComponentAlsoAtItsBoundaries(Method conversion) throws Exception {
        conversion.setAccessible(true);
        var empty = (Message) conversion
                .getParameterTypes()[0]
                .getMethod("getDefaultInstance")
                .invoke(null);
        for (var field : empty.getDescriptorForType().getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.LONG) {
                for (long value : List.of(0L, 1L, 1L << 31, Long.MAX_VALUE)) {
                    var result = conversion.invoke(
                            null, empty.toBuilder().setField(field, value).build());

                    assertThat(component(result, field.getName()))
                            .as("%s in %s", field.getName(), result)
                            .isIn(value, Duration.ofSeconds(value));
                }
            }
        }
    }

    private static Object component(Object result, String field) throws ReflectiveOperationException {
        for (var component : result.getClass().getRecordComponents()) {
            if (component.getName().matches("(?i)" + RENAMED.getOrDefault(field, field.replace("_", "")))) {
                return component.getAccessor().invoke(result);
            }
        }
        throw new AssertionError(result + " has no component for " + field);
    }
}
