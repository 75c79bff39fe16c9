package io.raftkv.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** How the launchers update a build without Maven, in a project with a library and a nested module that uses it. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class RecompileTest {

    private static final String CORE = "core/target/core-1.jar";
    private static final String APP = "core/app/target/my-app-1.jar";
    private static final String COPY = "core/app/target/lib/core-1.jar";

    @TempDir
    static Path program;

    @TempDir
    Path root;

    @BeforeAll
    static void compileTheProgram() {
        tool("javac", "-proc:none", "-cp", "", "-d", program.toString(), "../raft-core/launcher/Recompile.java");
    }

    @BeforeEach
    void build() throws IOException {
        write("pom.xml", """
                <project>
                  <modules><module>core</module><module>core/app</module></modules>
                  <properties><maven.compiler.release>21</maven.compiler.release></properties>
                </project>""");
        write("core/pom.xml", """
                <project>
                  <artifactId>core</artifactId>
                  <build><resources><resource>
                    <directory>src/main/java/a</directory><targetPath>shown</targetPath>
                  </resource></resources>
                  <plugins><plugin><executions><execution><configuration>
                    <sources><source>kit/src/main/java</source></sources>
                  </configuration></execution></executions></plugin></plugins></build>
                </project>""");
        write("core/app/pom.xml", "<project><artifactId>my-app</artifactId></project>");
        String classes = root.resolve("classes").toString();
        write("classes/shown/Unused.java", "");
        tool(
                "javac",
                "-proc:none",
                "-cp",
                "",
                "-d",
                classes,
                core("Name", "interface Name { String TEXT = \"before\"; }"),
                core("Alias", "interface Alias { String TEXT = Name.TEXT; }"),
                core("Base", "interface Base { void run(); }"),
                core("Heir", "interface Heir extends Base {}"),
                write("core/kit/src/main/java/a/Kit.java", "package a; class Kit { String text = Name.TEXT; }"),
                core("Unused", "interface Unused { interface Inner {} }"),
                write("core/app/src/main/java/b/Text.java", "package b; class Text { String text = a.Alias.TEXT; }"),
                write(
                        "core/app/src/main/java/b/Call.java",
                        "package b; class Call { Call(a.Heir heir) { heir.run(); } }"));
        tool("jar", "cf", write(CORE, ""), "-C", classes, "a", "-C", classes, "shown");
        tool("jar", "cf", write(APP, ""), "-C", classes, "b");
        Files.createDirectories(root.resolve(COPY).getParent());
        Files.copy(root.resolve(CORE), root.resolve(COPY));
        // The clock of a file system ticks only every few milliseconds.
        var built = Files.getLastModifiedTime(root.resolve(APP));
        while (Files.getLastModifiedTime(Path.of(write("now", "x"))).compareTo(built) <= 0) {
            Thread.onSpinWait();
        }
    }

    @Test
    void changesAndDeletionsReachEveryUserAndEveryCopy() throws Exception {
        core("Name", "interface Name { String TEXT = \"after\"; }");
        Files.delete(root.resolve("core/src/main/java/a/Unused.java"));

        assertThat(recompile()).isZero();

        assertThat(entry(APP, "b/Text.class")).contains("after");
        assertThat(entry(CORE, "shown/Name.java")).contains("after");
        assertThat(entry(CORE, "shown/Unused.java")).isEqualTo("missing");
        assertThat(entry(CORE, "a/Unused$Inner.class")).isEqualTo("missing");
        assertThat(root.resolve(COPY)).hasSameBinaryContentAs(root.resolve(CORE));
    }

    @Test
    void furtherSourceRootsAreCompiledLikeTheFirst() throws Exception {
        core("Name", "interface Name { String TEXT = \"after\"; }");
        write("core/kit/src/main/java/a/Added.java", "package a; class Added {}");

        assertThat(recompile()).isZero();

        assertThat(entry(CORE, "a/Kit.class")).contains("after");
        assertThat(entry(CORE, "a/Added.class")).contains("a/Added");
    }

    @Test
    void callOfAnInheritedMethodThatIsGoneFailsAndLeavesTheProgramAsItWas() throws Exception {
        core("Base", "interface Base { void walk(); }");

        assertThat(recompile()).isEqualTo(3);

        assertThat(root.resolve("output")).content().contains("Call.java");
        assertThat(entry(COPY, "a/Base.class")).doesNotContain("walk");
    }

    @Test
    void errorInAModuleWithAProvidedLibraryIsLeftToMaven() throws Exception {
        write("core/app/pom.xml", """
                <project>
                  <artifactId>my-app</artifactId>
                  <dependencies><dependency><scope>provided</scope></dependency></dependencies>
                </project>""");
        var built = Files.getLastModifiedTime(root.resolve("core/app/pom.xml"));
        Files.setLastModifiedTime(root.resolve(APP), built);
        while (Files.getLastModifiedTime(
                                Path.of(write("core/app/src/main/java/b/Text.java", "class Text extends Provided {}")))
                        .compareTo(built)
                <= 0) {
            Thread.onSpinWait();
        }

        assertThat(recompile()).isEqualTo(4);
        assertThat(root.resolve("output")).content().contains("only Maven has").doesNotContain("Text.java");
    }

    @Test
    void changedProtocolIsLeftToMaven() throws Exception {
        write("core/src/main/protobuf/new.proto", "");

        assertThat(recompile()).isEqualTo(4);
        assertThat(root.resolve("output")).content().contains("core/src/main/protobuf has changed");
    }

    private int recompile() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        program.toString(),
                        "Recompile",
                        root.toString(),
                        root.resolve(APP).toString())
                .redirectError(root.resolve("output").toFile())
                .start()
                .waitFor();
    }

    private String core(String name, String declaration) throws IOException {
        return write("core/src/main/java/a/" + name + ".java", "package a; public " + declaration);
    }

    private String write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text).toString();
    }

    private String entry(String jar, String name) throws IOException {
        try (var zip = FileSystems.newFileSystem(root.resolve(jar))) {
            return Files.exists(zip.getPath(name)) ? Files.readString(zip.getPath(name), ISO_8859_1) : "missing";
        }
    }

    private static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }
}
