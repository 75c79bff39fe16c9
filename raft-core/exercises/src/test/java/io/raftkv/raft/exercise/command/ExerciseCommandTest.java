package io.raftkv.raft.exercise.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Folder;
import io.raftkv.raft.exercise.judge.CompiledCore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ExerciseCommandTest {

    private record Result(int code, String out, String err) {}

    private static final String VOTE = "if (!free || !request.lastLog().isAtLeastAsUpToDateAs(log.last())) {";

    @TempDir
    private Path directory;

    @Test
    void studentGoesFromAFailureToTheNextExerciseWithTheirOwnCode() throws IOException {
        assertThat(run("start").out()).contains("Elect a leader", "Candidate.java:");
        Folder folder = solve(directory, "if (!free) { // </script> mine");

        Result wrong = run("check", "--no-open");
        assertThat(wrong.code()).isEqualTo(1);
        assertThat(wrong.out())
                .containsSubsequence(
                        "✗ unsafe", "(P 5.4.1)", "Raft.java:", "onRequestVote", "failure.html", "harm.html");
        assertThat(folder.path().resolve("target/failure.html"))
                .content()
                .contains("/script> mine")
                .doesNotContain("</script> mine");

        solve(directory, VOTE + " // <b>mine");
        Result right = run("check");
        assertThat(right.code()).isZero();
        assertThat(right.out()).contains("Passed", "start bug-1");
        assertThat(folder.path().resolve("target/failure.html")).doesNotExist();
        assertThat(folder.path().resolve("target/harm.html")).doesNotExist();
        assertThat(folder.path().resolve("target/comparison.html")).content().contains("&lt;b>mine");

        run("start", "log-matching");
        var next = new Folder(directory.resolve("log-matching"), Course.named("log-matching"));
        assertThat(next.sourceOf("Raft")).content().contains("<b>mine");
        assertThat(next.sourceOf("Log")).content().contains("write Log.reconcile");
    }

    @Test
    void solutionThatFailsIsNotCarriedIntoTheNextExercise() {
        run("start", "elections");

        assertThat(run("start", "log-matching").out()).contains("does not pass yet");
        assertThat(directory.resolve("log-matching/src/main/java/io/raftkv/raft/core/Candidate.java"))
                .content()
                .doesNotContain("write Candidate");
    }

    @Test
    void serversAreNotStartedOnACoreThatIsIncomplete() {
        run("start", "elections");

        for (Result result : List.of(run("cluster", "--size", "5"), run("jepsen"))) {
            assertThat(result.code()).isEqualTo(1);
            assertThat(result.out()).contains("Candidate.start is not written yet");
        }
    }

    @Test
    void otherProgramsGetTheStudentsClassesAndTheirOwnArguments() throws IOException {
        run("start", "elections");
        Folder folder = solve(directory, VOTE);
        var launch = new Launch(Path.of("home"), folder);
        var compiled = CompiledCore.of(folder.core());

        var cluster = launch.cluster(List.of("--size", "5"), folder.core(), compiled);
        var jepsen = launch.jepsen(List.of("--seed", "7"), folder.core(), compiled);

        assertThat(String.join(" ", cluster.command()))
                .matches("home/kv-server/bin/cluster --data-dir=.*/target/cluster --page=.*/live.html --size 5");
        assertThat(jepsen.command()).containsExactly("home/jepsen-lite/bin/jepsen-lite", "run", "--seed", "7");
        assertThat(Path.of(cluster.environment().get("RAFTKV_CORE_CLASSES"), "io/raftkv/raft/core/Raft.class"))
                .isNotEmptyFile();
    }

    @Test
    void sessionsAreCutOutsideOfTheCoreAndMayBeMissingInAFolderOfAnEarlierRelease() throws IOException {
        run("start", "elections");
        Folder earlier = solve(directory, VOTE);
        Files.delete(earlier.sourceOf("Sessions"));

        assertThat(run("start", "retries").out()).contains("It passes", "session/Sessions.java:");
        assertThat(run("check", "retries").out()).contains("Sessions.applyOnce is not written yet");
    }

    @Test
    void startOverwritesNothing() throws IOException {
        run("start", "elections");
        Folder folder = solve(directory, "mine");
        Files.writeString(Files.createDirectory(directory.resolve("bug-1")).resolve("README.md"), "notes");

        assertThat(run("start", "elections").err()).contains("started already");
        assertThat(run("start", "bug-1").err()).contains("is not empty");
        assertThat(folder.sourceOf("Raft")).content().contains("mine");
        assertThat(directory.resolve("bug-1/README.md")).hasContent("notes");
    }

    @Test
    void eachRequestGivesOneMoreHint() {
        run("start", "bug-1");

        assertThat(Stream.of(1, 2, 3, 4).map(time -> run("hint").out().lines().count()))
                .containsExactly(1L, 2L, 3L, 3L);
    }

    @Test
    void unusableInputGetsOneLineThatSaysWhatToDo() {
        for (Result result : List.of(run("check"), run("hint", "reads"), run("start", "election"))) {
            assertThat(result.code()).isEqualTo(2);
            assertThat(result.err()).hasLineCount(1).containsAnyOf("run 'start'", "choose one of elections");
        }
    }

    @Test
    void sourcesInUnicodeAreReadAsAnyEditorSavesThem() throws IOException {
        run("start", "elections");
        Folder folder = solve(directory, VOTE + " // für mich");
        Core clean = folder.core();
        String text = Files.readString(folder.sourceOf("Raft"));
        Files.writeString(folder.sourceOf("._Raft"), "left by a file manager");
        Files.writeString(folder.sourceOf("Raft (copy)"), text);

        for (byte[] saved : List.of(("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_8), text.getBytes(UTF_16))) {
            Files.write(folder.sourceOf("Raft"), saved);
            assertThat(folder.core().files()).isEqualTo(clean.files());
        }
    }

    @Test
    void aSourceInAnotherEncodingIsRefusedByName() throws IOException {
        run("start", "elections");
        Path source = solve(directory, VOTE + " // für mich").sourceOf("Raft");
        Files.writeString(source, Files.readString(source), ISO_8859_1);

        Result result = run("check", "elections");

        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err().lines()).singleElement().asString().contains(source + ":", "save the file as UTF-8");
    }

    @Test
    void gradePrintsOneLineForEachStudent() throws IOException {
        Path ann = directory.resolve("ann");
        Path bob = directory.resolve("bob");
        runAs("start", "elections", "--dir", ann.toString());
        runAs("start", "elections", "--dir", bob.toString());
        solve(ann, "if (!free) {");
        solve(bob, "\u001b[2J\tnot Java");

        Result result = runAs("grade", "elections", ann.toString(), bob + "/elections", directory + "/cid");

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.out().lines().map(line -> List.of(line.split("\t")).get(1)))
                .containsExactly("failed", "failed", "missing");
        assertThat(result.out())
                .contains("the candidate's log is behind", "; found: ", "Raft.java:")
                .doesNotContain("\u001b");
    }

    /** Solves the elections with the project's code, but with another line for the decision about a vote. */
    private static Folder solve(Path student, String vote) throws IOException {
        var folder = new Folder(student.resolve("elections"), Course.named("elections"));
        for (var file : Core.ofProject().files().entrySet()) {
            Files.writeString(folder.sourceOf(file.getKey()), file.getValue().replace(VOTE, vote));
        }
        return folder;
    }

    private Result run(String... arguments) {
        return runAs(Stream.concat(Stream.of(arguments), Stream.of("--dir", directory.toString()))
                .toArray(String[]::new));
    }

    private static Result runAs(String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        int code = ExerciseCommand.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
        return new Result(code, out.toString(), err.toString());
    }
}
