package io.raftkv.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Which module may depend on which, and which packages of the server may use gRPC. */
@AnalyzeClasses(
        packages = "io.raftkv",
        importOptions = {DoNotIncludeTests.class, PackageDependenciesTest.WithoutProtobuf.class})
class PackageDependenciesTest {

    /** Generated classes are most of the code and depend on nothing of ours. */
    static final class WithoutProtobuf implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/proto/");
        }
    }

    @ArchTest
    static final ArchRule theLibraryKnowsNoServerAndNoClient = noClasses()
            .that()
            .resideInAPackage("io.raftkv.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.raftkv.server..", "io.raftkv.client..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule theClientKnowsNoServerAndNoLibrary = noClasses()
            .that()
            .resideInAPackage("io.raftkv.client..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.raftkv.server..", "io.raftkv.raft..")
                    // This package is in raft-common, below both.
                    .and(resideOutsideOfPackage("io.raftkv.raft.tls")))
            .allowEmptyShould(true);

    /** {@code server} itself connects all parts. Nothing below it may depend on the gRPC services. */
    @ArchTest
    static final ArchRule nothingBelowTheServerDependsOnItsApi = noClasses()
            .that()
            .resideInAPackage("io.raftkv.server..")
            .and()
            .resideOutsideOfPackages("io.raftkv.server", "io.raftkv.server.api..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.raftkv.server.api..")
            .allowEmptyShould(true);

    /** It connects all parts, and only programs that start whole servers use it. */
    @ArchTest
    static final ArchRule nothingBelowTheServerDependsOnIt = noClasses()
            .that()
            .resideInAPackage("io.raftkv.server..")
            .and()
            .resideOutsideOfPackages("io.raftkv.server", "io.raftkv.server.localcluster", "io.raftkv.server.rehearsal")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.raftkv.server");

    /** So that a reader can follow a request in one direction, and each part can be understood with those below it. */
    @ArchTest
    static final ArchRule thePackagesOfTheServerHaveNoCycles =
            slices().matching("io.raftkv.server.(**)").should().beFreeOfCycles();

    /** It reads and writes a file format, whatever the data in it is. */
    @ArchTest
    static final ArchRule theFileFormatKnowsNoStore = noClasses()
            .that()
            .resideInAPackage("io.raftkv.server.bbolt..")
            .should()
            .dependOnClassesThat(
                    resideInAPackage("io.raftkv..").and(resideOutsideOfPackage("io.raftkv.server.bbolt..")))
            .allowEmptyShould(true);

    /** The code that executes requests must run in the simulator, which has no gRPC. */
    @ArchTest
    static final ArchRule onlyTheEdgesKnowGrpc = noClasses()
            .that()
            .resideInAPackage("io.raftkv.server..")
            .and()
            .resideOutsideOfPackages(
                    "io.raftkv.server",
                    "io.raftkv.server.api..",
                    "io.raftkv.server.members..",
                    "io.raftkv.server.observe..",
                    "io.raftkv.server.proto..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.grpc..")
            .allowEmptyShould(true);
}
