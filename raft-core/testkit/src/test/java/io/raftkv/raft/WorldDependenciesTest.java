package io.raftkv.raft;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** The explorer runs the package {@code world} in a browser. */
@AnalyzeClasses(packages = "io.raftkv.raft.world", importOptions = DoNotIncludeTests.class)
class WorldDependenciesTest {

    @ArchTest
    static final ArchRule theWorldOfPlainValuesUsesOnlyTheAlgorithmAndPureJava =
            PackageDependenciesTest.usesOnlyTheAlgorithmAndPureJava("io.raftkv.raft.world..");
}
