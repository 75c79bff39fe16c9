package io.raftkv.jepsen;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.stream.Stream;

/** What judges histories stands by itself, so that it can judge any store's: checker upon model upon history. */
@AnalyzeClasses(packages = "io.raftkv.jepsen", importOptions = DoNotIncludeTests.class)
class PackageDependenciesTest {

    @ArchTest
    static final ArchRule judgesKnowNoStore = noClasses()
            .that()
            .resideInAnyPackage("io.raftkv.jepsen.history..", "io.raftkv.jepsen.model..", "io.raftkv.jepsen.checker..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.raftkv.raft..", "io.raftkv.server..", "io.raftkv.client..");

    @ArchTest
    static final ArchRule modelCheckerKnowsOnlyTheCoreAndItsWorld = classes()
            .that()
            .resideInAPackage("io.raftkv.jepsen.explore..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.raftkv.jepsen.explore..",
                    "io.raftkv.raft.core..",
                    "io.raftkv.raft.world..",
                    "java..",
                    "org.jspecify..");

    @ArchTest
    static final ArchRule historiesKnowOnlyThemselves = noClasses()
            .that()
            .resideInAPackage("io.raftkv.jepsen.history..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.raftkv.jepsen.model..", "io.raftkv.jepsen.checker..", "io.raftkv.jepsen.command..");

    @ArchTest
    static final ArchRule modelsKnowNoChecker = noClasses()
            .that()
            .resideInAPackage("io.raftkv.jepsen.model..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.raftkv.jepsen.checker..", "io.raftkv.jepsen.command..");

    @ArchTest
    static final ArchRule checkersKnowNoCommand = noClasses()
            .that()
            .resideInAPackage("io.raftkv.jepsen.checker..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.raftkv.jepsen.command..");

    @ArchTest
    static final ArchRule generalPackagesKnowNoParticularServer = noClasses()
            .that()
            .resideInAnyPackage(packages(
                    "os",
                    "net",
                    "real",
                    "recovery",
                    "system",
                    "node",
                    "run",
                    "campaign",
                    "shrink",
                    "report",
                    "nemesis",
                    "process"))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(packages("etcd", "sim"));

    @ArchTest
    static final ArchRule packagesFormNoCycle =
            slices().assignedFrom(new WithItsInternalPart()).should().beFreeOfCycles();

    private static final class WithItsInternalPart implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return type.getPackageName().startsWith("io.raftkv.jepsen.")
                    ? SliceIdentifier.of(type.getPackageName().replace(".internal", ""))
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "each package with its internal part";
        }
    }

    private static String[] packages(String... names) {
        return Stream.of(names).map(name -> "io.raftkv.jepsen." + name + "..").toArray(String[]::new);
    }
}
