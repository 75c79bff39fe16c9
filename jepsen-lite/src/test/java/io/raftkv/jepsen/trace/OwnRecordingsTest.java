package io.raftkv.jepsen.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.mistake.ChangedProgram;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.playback.RunRecording;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.script.Catalogue;
import io.raftkv.raft.scenario.transcript.ScenarioRecording;
import io.raftkv.raft.world.Action;
import io.raftkv.raft.world.RandomActions;
import io.raftkv.raft.world.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The check agrees with the referee that watched this project's servers from inside, in both forms of a recording. With
 * {@code -Draftkv.trace.all=true}, it is tried on all scenarios, all planted mistakes and many random runs.
 */
class OwnRecordingsTest {

    private static final boolean ALL = Boolean.getBoolean("raftkv.trace.all");

    private static final Pattern FEW = Pattern.compile("vote-survives.*|crash-in-the-middle.*");

    /** The referee also reports a second vote in a term, before it has elected a second leader. */
    private static final Pattern FIGURE_3 = Pattern.compile("\"broken\":\"(?![^\"]*votes twice)[^\"]*"
            + "(Election Safety|Leader Append-Only|Log Matching|Leader Completeness|State Machine Safety)");

    @Test
    void scenarioIsAccusedOnlyIfItsRefereeHasSeenAGuaranteeBreak() throws IOException {
        int violations = 0;
        for (Scenario scenario : Catalogue.scenarios()) {
            if (ALL || FEW.matcher(scenario.lesson().name()).matches()) {
                violations += agree(scenario.lesson().name(), ScenarioRecording.of(scenario, 1));
            }
        }
        assertThat(violations).isPositive();
    }

    @Test
    void correctCoreIsNeverAccusedUnderCrashesSnapshotsDuplicatesAndLosses() throws IOException {
        for (int seed = 0; seed < (ALL ? 300 : 1); seed++) {
            int size = 1 + (seed + 2) % 5;
            var random = new Random(seed);
            var run = new Run(size, step -> {});
            var actions = new StringBuilder().append(size);
            for (int i = 0; i < 300; i++) {
                Action action = RandomActions.choose(run, size, random);
                try {
                    run.act(action);
                    actions.append('.').append(action.text());
                } catch (IllegalArgumentException impossible) {
                    // A random action may be impossible, such as the restart of a running server.
                }
            }
            String recording = new Recorder().apply(actions.toString());
            assertThat(recording).doesNotContain("\"failed\"");
            assertThat(agree("seed " + seed, recording)).isZero();
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "raftkv.trace.all", matches = "true")
    @SuppressWarnings("unchecked")
    void plantedMistakeIsFoundIfItBreaksAGuarantee() throws IOException {
        for (Mistake bug : Mistakes.ALL) {
            if (!bug.example().isEmpty()) {
                UnaryOperator<String> recorder = new ChangedProgram(
                                Path.of(".."),
                                bug.changes(),
                                name -> name.startsWith("io.raftkv.raft.") || name.equals(Recorder.class.getName()))
                        .create(Recorder.class, UnaryOperator.class);
                agree(bug.id(), recorder.apply(bug.example()));
            }
        }
    }

    /** Records a run with the core of its class loader. */
    public static final class Recorder implements UnaryOperator<String> {
        @Override
        public String apply(String run) {
            return RunRecording.of(new Recording.Heading("", "", "", ""), run);
        }
    }

    /** Returns the number of violations, 0 or 1. */
    private static int agree(String name, String recording) throws IOException {
        Optional<String> seen =
                FIGURE_3.matcher(recording).results().findFirst().map(broken -> broken.group(1));
        for (String form : List.of(recording, Flattened.of(recording))) {
            var result = new RaftTrace().add(name, form).check(Duration.ofDays(1));
            assertThat(result.violation().map(RaftTrace.Violation::guarantee))
                    .as("%s: %s", name, result.violation().map(RaftTrace.Violation::text))
                    .isEqualTo(seen);
            assertThat(result.notes()).noneMatch(note -> note.endsWith(" is ignored"));
        }
        return seen.isPresent() ? 1 : 0;
    }
}
