package io.raftkv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls the constructors of the exceptions of the library, the server and the client. */
@Tag("slow")
class ExceptionConstructorsTest {
    private static final String TEXT = "the given text";
    private static final Map<Class<?>, Object> ARGUMENTS = Map.of(
            String.class,
            TEXT,
            Throwable.class,
            new IOException("the given cause"),
            InetSocketAddress.class,
            InetSocketAddress.createUnresolved("localhost", 1),
            boolean.class,
            true,
            int.class,
            1,
            long.class,
            1L);

    static Stream<Constructor<?>> constructors() {
        return new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(location -> location.contains("Exception"))
                        .importPackages("io.raftkv.raft", "io.raftkv.server", "io.raftkv.client")
                        .stream()
                        .<Class<?>>map(type -> type.reflect())
                        .filter(type ->
                                Throwable.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers()))
                        .flatMap(type -> Stream.of(type.getDeclaredConstructors()))
                        .filter(each -> ARGUMENTS.keySet().containsAll(List.of(each.getParameterTypes())));
    }

    @ParameterizedTest
    @MethodSource("constructors")
    void exceptionKeepsItsTextAndItsCause(Constructor<?> constructor) throws ReflectiveOperationException {
        var types = List.of(constructor.getParameterTypes());
        constructor.setAccessible(true);

        var thrown = (Throwable)
                constructor.newInstance(types.stream().map(ARGUMENTS::get).toArray());

        if (types.contains(String.class)) {
            assertThat(thrown).hasMessageContaining(TEXT);
        }
        if (types.contains(Throwable.class)) {
            assertThat(thrown.getCause()).isSameAs(ARGUMENTS.get(Throwable.class));
        }
    }
}
