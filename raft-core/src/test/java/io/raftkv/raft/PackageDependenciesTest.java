package io.raftkv.raft;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.UUID;
import java.util.function.Predicate;

/** Who may use whom inside this module, and what keeps the algorithm pure. */
@AnalyzeClasses(
        packages = "io.raftkv.raft",
        importOptions = {DoNotIncludeTests.class, PackageDependenciesTest.WithoutProtobuf.class})
class PackageDependenciesTest {

    /** Generated classes are most of the code and depend on nothing of ours. */
    static final class WithoutProtobuf implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/proto/");
        }
    }

    /** The values and collections of java.base: nothing that starts a thread, reads a clock or opens a file. */
    private static final String[] PURE_JAVA = {
        "java.lang",
        "java.lang.annotation",
        "java.lang.invoke",
        "java.lang.runtime",
        "java.math",
        "java.nio",
        "java.nio.charset",
        "java.util",
        "java.util.function",
        "java.util.random",
        "java.util.stream"
    };

    /** Classes of those packages that would bring in threads, or randomness that no seed repeats. */
    private static final Set<String> IMPURE = Set.of(
            Thread.class.getName(),
            ThreadLocal.class.getName(),
            Process.class.getName(),
            ProcessBuilder.class.getName(),
            Runtime.class.getName(),
            Random.class.getName(),
            Timer.class.getName(),
            UUID.class.getName());

    @ArchTest
    static final ArchRule theAlgorithmUsesOnlyItselfAndPureJava =
            usesOnlyTheAlgorithmAndPureJava("io.raftkv.raft.core..");

    static ArchRule usesOnlyTheAlgorithmAndPureJava(String packageName) {
        return classes()
                .that()
                .resideInAPackage(packageName)
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(packageName, "io.raftkv.raft.core..")
                        .or(resideInAnyPackage(PURE_JAVA)
                                .and(describe("start no thread and draw no unseeded random numbers", isPure())))
                        .or(describe("are Duration", type -> type.isEquivalentTo(Duration.class)))
                        .or(describe("are primitive or arrays of them", PackageDependenciesTest::isPrimitiveAtHeart)));
    }

    @ArchTest
    static final ArchRule theAlgorithmReadsNoClock = noClasses()
            .that()
            .resideInAPackage("io.raftkv.raft.core..")
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Math.class, "random")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule packagesDependInOneDirection = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("core")
            .definedBy("io.raftkv.raft.core..")
            .layer("snapshot")
            .definedBy("io.raftkv.raft.snapshot..")
            .layer("storage")
            .definedBy("io.raftkv.raft.storage..", "io.raftkv.raft.internal.storage..")
            .layer("tls")
            .definedBy("io.raftkv.raft.tls..", "io.raftkv.common.tls..")
            .layer("http2")
            .definedBy("io.raftkv.raft.internal.http2..")
            .layer("transport")
            .definedBy("io.raftkv.raft.transport..", "io.raftkv.raft.internal.transport..")
            .layer("node")
            .definedBy("io.raftkv.raft.node..", "io.raftkv.raft.internal.node..")
            .layer("session")
            .definedBy("io.raftkv.raft.session..", "io.raftkv.raft.internal.session..")
            .layer("service")
            .definedBy("io.raftkv.raft.service..")
            .layer("host")
            .definedBy("io.raftkv.raft.host..")
            .whereLayer("service")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("session")
            .mayOnlyBeAccessedByLayers("service")
            .whereLayer("snapshot")
            .mayOnlyBeAccessedByLayers("storage", "transport", "node", "host")
            .whereLayer("storage")
            .mayOnlyBeAccessedByLayers("node", "service", "host")
            .whereLayer("tls")
            .mayOnlyBeAccessedByLayers("transport")
            .whereLayer("http2")
            .mayOnlyBeAccessedByLayers("transport")
            .whereLayer("transport")
            .mayOnlyBeAccessedByLayers("node", "service", "host")
            .whereLayer("node")
            .mayOnlyBeAccessedByLayers("session", "service", "host")
            .whereLayer("host")
            .mayNotBeAccessedByAnyLayer();

    private static Predicate<JavaClass> isPure() {
        return type -> !IMPURE.contains(type.getName());
    }

    private static boolean isPrimitiveAtHeart(JavaClass type) {
        return type.getBaseComponentType().isPrimitive();
    }
}
