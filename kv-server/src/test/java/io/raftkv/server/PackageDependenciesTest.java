package io.raftkv.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.raftkv.server.api.KvService;
import io.raftkv.server.api.LeaseService;
import io.raftkv.server.api.WatchService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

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

    /** {@code replica}, {@code machine} and {@code server} itself connect the parts. Nothing below them may depend on the gRPC services. */
    @ArchTest
    static final ArchRule nothingBelowTheServerDependsOnItsApi = noClasses()
            .that()
            .resideInAPackage("io.raftkv.server..")
            .and()
            .resideOutsideOfPackages(
                    "io.raftkv.server",
                    "io.raftkv.server.machine",
                    "io.raftkv.server.replica",
                    "io.raftkv.server.api..")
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
            .resideOutsideOfPackages("io.raftkv.server", "io.raftkv.server.training")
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

    /** The simulation opens the same replica, so it gets its threads, its time and its random numbers from its resources. */
    @ArchTest
    static final ArchRule aReplicaUsesOnlyItsResources = noClasses()
            .that()
            .resideInAPackage("io.raftkv.server.replica")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Thread.class, System.class, SecureRandom.class, Executors.class)
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.raftkv.server.machine", "io.raftkv.server.api.port", "io.raftkv.server.store.rocksdb");

    /** Otherwise there would again be several lists of services and checks. */
    @ArchTest
    static final ArchRule onlyAReplicaOpensServices = noClasses()
            .that()
            .resideOutsideOfPackages("io.raftkv.server.replica", "io.raftkv.server.api")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(KvService.class, WatchService.class, LeaseService.class);

    /** The code that executes requests is independent of how they arrive. */
    @ArchTest
    static final ArchRule onlyTheEdgesKnowGrpc = noClasses()
            .that()
            .resideInAPackage("io.raftkv.server..")
            .and()
            .resideOutsideOfPackages(
                    "io.raftkv.server",
                    "io.raftkv.server.api..",
                    "io.raftkv.server.machine",
                    "io.raftkv.server.replica",
                    "io.raftkv.server.members..",
                    "io.raftkv.server.observe..",
                    "io.raftkv.server.proto..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.grpc..")
            .allowEmptyShould(true);

    @ArchTest
    static void theMapNamesEveryPackageAfterThoseThatItUses(JavaClasses classes) throws IOException {
        List<String> rows = List.of(Files.readString(Path.of("src/main/java/io/raftkv/server/package-info.java"))
                .split("<tr>"));
        var wrong = new TreeSet<String>();
        for (JavaClass type : classes.that(resideInAPackage("io.raftkv.server.."))) {
            int row = rowOf(type, rows);
            if (row < 0) {
                wrong.add(type.getPackageName() + " is missing");
            }
            type.getDirectDependenciesFromSelf().stream()
                    .map(each -> each.getTargetClass())
                    .filter(used -> used.getPackageName().startsWith("io.raftkv.server") && rowOf(used, rows) > row)
                    .forEach(used -> wrong.add(type.getPackageName() + " uses " + used.getPackageName()));
        }
        assertThat(wrong).isEmpty();
    }

    private static int rowOf(JavaClass type, List<String> rows) {
        String name = "{@code "
                + type.getPackageName().replace("io.raftkv.server.", "").replace("io.raftkv.", "") + "}";
        return IntStream.range(0, rows.size())
                .filter(i -> rows.get(i).split("</td>", 2)[0].contains(name))
                .findFirst()
                .orElse(-1);
    }
}
