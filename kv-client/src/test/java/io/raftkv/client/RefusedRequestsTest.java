package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls the client's public methods, and refuses each of their requests in turn. */
@Tag("slow")
class RefusedRequestsTest {
    private static final String WITHOUT_REQUEST =
            "withSession|endpoints|auth|keyspaces|leases|backups|dryRun|token|close";
    private static final String LONG_RUNNING =
            "watch.*|lease(Async)?|lock|tryLock|campaign|observe|snapshot|getInPages";

    static Stream<Method> methods() {
        return Stream.of(KvClient.class, Auth.class, Leases.class, Keyspaces.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .filter(method -> !method.getName().matches(WITHOUT_REQUEST + "|" + LONG_RUNNING));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void methodWaitsForEachOfItsRequestsAndReportsItsRefusal(Method method) throws Exception {
        // Disarming lists the alarms, and then clears both.
        int requests = method.getName().startsWith("alarmDisarm") ? 3 : 1;
        for (int answers = 0; answers < requests; answers++) {
            // Once an alarm is cleared, the error must not say that the call had no effect.
            var expected = answers < 2 ? RequestRefusedException.class : OutcomeUnknownException.class;
            try (var server = new StubServer(answers)) {
                assertThatThrownBy(() -> call(method, server), "%s after %d answers", method, answers)
                        .cause()
                        .isInstanceOf(expected)
                        .hasMessageContaining(StubServer.REFUSAL);
            }
        }
        try (var server = new StubServer(requests)) {
            call(method, server);
            assertThat(server.requests()).hasSize(requests);
        }
    }

    private static void call(Method method, StubServer server) throws ReflectiveOperationException {
        var timeout = Duration.ofMinutes(1);
        try (var client = new KvClient(
                new KvClientConfig(List.of(server.endpoint()), timeout, timeout, null, Optional.empty(), ""))) {
            var arguments = Stream.of(method.getParameterTypes()).map(type -> instanceOf(type, client));
            var result = method.invoke(instanceOf(method.getDeclaringClass(), client), arguments.toArray());
            if (result instanceof CompletableFuture<?> future) {
                future.join();
            }
        }
    }

    private static Object instanceOf(Class<?> type, KvClient client) {
        if (type.isPrimitive()) {
            return type == boolean.class ? (Object) true : (Object) 1;
        }
        var range = KeyRange.prefix("a");
        return Stream.<Object>of(
                        client,
                        client.auth(),
                        client.leases(),
                        client.keyspaces(),
                        client.endpoints().getFirst(),
                        1,
                        1L,
                        "a",
                        List.of("a"),
                        Duration.ofMinutes(1),
                        Get.of("a"),
                        Put.of("a", "1"),
                        Delete.of("a"),
                        Txn.when(),
                        range,
                        new Permission(Permission.Type.READ, range),
                        new Credentials("a", "b"),
                        Member.Role.VOTER,
                        Alarm.Type.NOSPACE)
                .filter(type::isInstance)
                .findFirst()
                .orElseThrow(() -> new AssertionError("this test needs an instance of " + type));
    }
}
