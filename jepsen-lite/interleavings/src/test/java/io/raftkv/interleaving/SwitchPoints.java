package io.raftkv.interleaving;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.assertj.core.api.AbstractAssert;
import org.jetbrains.lincheck.datastructures.ManagedStrategyGuarantee;
import org.jetbrains.lincheck.jvm.agent.InstrumentationMode;
import org.jetbrains.lincheck.jvm.agent.LincheckClassFileTransformer;
import org.jetbrains.lincheck.jvm.agent.LincheckInstrumentation;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.SimpleRemapper;

/**
 * Decides where Lincheck may switch threads: in the {@link SharedClasses}, the tests, locks and futures. By default it would
 * instrument every class again for each test, and spend most schedules inside libraries. This needs Lincheck's internal API;
 * {@link RaceTest} fails if an upgrade stops it from working.
 */
final class SwitchPoints implements ClassFileTransformer {

    static {
        // Otherwise Lincheck would miss objects that a scenario creates before its threads start.
        System.setProperty("lincheck.instrumentAllClasses", "true");
    }

    private static final Pattern ALWAYS = Pattern.compile("java\\.lang\\.Thread"
            + "|java\\.util\\.concurrent\\.(locks\\..*|CountDownLatch|Semaphore|CompletableFuture)"
            + "|io\\.raftkv\\.(.*InterleavingTest|interleaving\\.(RaceTest|Manual.*|Signal|RecordedCall))");

    private static final Set<String> SHARED = SharedClasses.listed().keySet();
    private static final LincheckClassFileTransformer LINCHECK = LincheckClassFileTransformer.INSTANCE;

    private SwitchPoints() {}

    /** Instruments the classes for the rest of this JVM's life. */
    static void install() {
        var lincheck = LincheckInstrumentation.INSTANCE;
        if (!lincheck.isInitialized()) {
            AbstractAssert.throwUnsupportedExceptionOnEquals = false; // Lincheck compares the receiver of each call
            lincheck.attachJavaAgentStatically(restricted(ByteBuddyAgent.install()));
            lincheck.install(InstrumentationMode.MODEL_CHECKING);
        }
    }

    private static Instrumentation restricted(Instrumentation jvm) {
        return Stubs.proxy(Instrumentation.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "addTransformer" -> method.invoke(jvm, new SwitchPoints(), true);
            case "isModifiableClass" ->
                isControlled(((Class<?>) arguments[0]).getName()) && (boolean) method.invoke(jvm, arguments);
            default -> method.invoke(jvm, arguments);
        });
    }

    private static boolean isControlled(String name) {
        String outer = SharedClasses.outerOf(name);
        return SHARED.contains(outer)
                || ALWAYS.matcher(outer).matches()
                || LINCHECK.isEagerlyInstrumentedClass$jvm_agent(name);
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> loaded, ProtectionDomain domain, byte[] code) {
        if (name == null || !isControlled(name.replace('/', '.'))) {
            return null;
        }
        return LINCHECK.transform(
                loader, name, loaded, domain, name.startsWith("io/raftkv/") ? withStrictParking(code) : code);
    }

    private static byte[] withStrictParking(byte[] code) {
        var writer = new ClassWriter(0);
        var names = new SimpleRemapper(
                Opcodes.ASM9, "java/util/concurrent/locks/LockSupport", "io/raftkv/interleaving/Signal");
        new ClassReader(code).accept(new ClassRemapper(writer, names), 0);
        return writer.toByteArray();
    }

    /** Makes each operation of a concurrent collection or a lock a single step. The first match applies. */
    static List<ManagedStrategyGuarantee> guarantees() {
        String collections = "java.util.(concurrent.(Concurrent|CopyOnWrite|.*Blocking)|Collections.Synchronized).*";
        String locks = "java.util.concurrent.(locks.*|.*Sync)";
        return List.of(
                methods(collections, "(?!forEach|removeIf).*").treatAsAtomic(),
                methods("io.raftkv.*", ".*Atomically").treatAsAtomic(),
                methods(locks, "tryLock|initialTryLock|tryRelease").treatAsAtomic(),
                methods(locks, "(?!lock|unlock|release).*").mute$lincheck(),
                methods("org.assertj.*|io.micrometer.*", ".*").ignore());
    }

    private static ManagedStrategyGuarantee.GuaranteeBuilder methods(String classes, String methods) {
        return forClasses(cachedMatch(classes)::test).methods(cachedMatch(methods)::test);
    }

    /** Cached, because Lincheck asks at every call. */
    private static Predicate<String> cachedMatch(String pattern) {
        var known = new ConcurrentHashMap<String, Boolean>();
        return name -> known.computeIfAbsent(name, _ -> name.matches(pattern));
    }
}
