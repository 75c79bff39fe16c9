package io.raftkv.raft.exercise.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.exercise.course.Task;
import io.raftkv.raft.exercise.course.Template;
import io.raftkv.raft.scenario.script.Catalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The exercises are cut out of the core. These tests fail if a change of the core has left one of them behind. */
@Tag("slow")
class CutsTest {

    private static final List<Task> TASKS = Course.tasks();

    @Test
    void coreCompilesWithAllMethodsCutOut() throws IOException {
        Core core = Core.ofProject();
        for (Exercise exercise : Course.EXERCISES) {
            core = exercise.isBugHunt() ? core : exercise.cutFrom(core);
        }
        Core cut = core;

        assertThat(CompiledCore.of(cut).errors()).isEmpty();
        assertThat(TASKS)
                .allSatisfy(task -> assertThat(cut.methods(task.type()))
                        .filteredOn(method -> method.name().equals(task.method()))
                        .singleElement()
                        .matches(Core.Method::isUnwritten));
    }

    @Test
    void eachBugChangesAMethodOfTheCore() {
        assertThat(Course.EXERCISES)
                .filteredOn(Exercise::isBugHunt)
                .allSatisfy(hunt -> assertThat(hunt.solution()).isNotEmpty());
    }

    @Test
    void noMethodBelongsToTwoExercises() {
        assertThat(TASKS).extracting(Task::name).doesNotHaveDuplicates();
    }

    @Test
    void brokenRulesAreThoseOfMethodsThatStudentsWrite() {
        assertThat(TASKS).extracting(Task::name).containsAll(BrokenRules.methods());
    }

    @Test
    void manualHasEachExercise() throws IOException {
        assertThat(Files.readString(Path.of("README.md")))
                .contains(Course.EXERCISES.stream()
                        .map(exercise -> "`" + exercise.name() + "`")
                        .toList());
    }

    @Test
    void textsNameOnlyWhatTheCoreHas() {
        String core = String.join("\n", Core.ofProject().files().values());
        for (Exercise exercise : Course.EXERCISES) {
            var names = Pattern.compile("`([^`]+)`")
                    .matcher(exercise.sheet() + exercise.hints())
                    .results()
                    .map(code -> code.group(1))
                    .filter(code -> !code.startsWith("raft-core/"))
                    .flatMap(Pattern.compile("\\W+")::splitAsStream);
            assertThat(names).as(exercise.name()).allMatch(core::contains);
        }
    }

    @Test
    void examsNameOnlyTestsAndScenariosThatExist() {
        var scenarios = Catalogue.scenarios().stream()
                .map(scenario -> scenario.lesson().name())
                .toList();
        var tests = Template.tests();
        for (Exercise exercise : Course.EXERCISES) {
            assertThat(scenarios).containsAll(exercise.exam().scenarios());
            for (String name : exercise.exam().tests()) {
                String[] parts = name.split("\\.");
                assertThat(tests.get(parts[0])).as(name).contains(parts[parts.length - 1]);
            }
        }
    }
}
