package io.raftkv.jepsen.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.mistake.ChangedProgram;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The model checker's searches by subject. They are tested in this module, which has some of the mistakes to find. */
@Tag("slow")
class LaterSearchesTest {

    private static final List<String> CHANGED =
            List.of("io.raftkv.raft.core.", "io.raftkv.raft.world.", "io.raftkv.jepsen.explore.");

    @SuppressWarnings("unchecked")
    private static List<String> searchFor(String subject, List<Replacement> changes) throws IOException {
        var program = new ChangedProgram(
                Path.of("../.."), changes, name -> CHANGED.stream().anyMatch(name::startsWith));
        Function<String, List<String>> search = program.create(SubjectInside.class, Function.class);
        return search.apply(subject);
    }

    @Test
    void clusterThatIsStuckIsAViolationWithAWay() throws IOException {
        assertThat(searchFor("a change", Mistakes.JOINT_CONFIGURATION_STAYS.changes()))
                .startsWith("Progress")
                .endsWith(
                        "server 1 is asked to remove server 1",
                        "server 1 hears from nobody for an election timeout",
                        "the messages on their way are lost; from now on everything works");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        leases and a crash    | Linearizable reads   | lease-too-long
        leases and a crash    | Linearizable reads   | lease-starts-late
        leases and a transfer | Linearizable reads   | lease-after-transfer
        leases and a crash    | Linearizable reads   | vote-despite-lease
        leases and a crash    | Linearizable reads   | lease-forgotten
        leases and a crash    | Linearizable reads   | lease-allows-for-one-clock
        leases and a crash    | Linearizable reads   | lease-without-majority
        leases and a transfer | Linearizable reads   | lease-renewed-after-transfer
        leases and a crash    | Linearizable reads   | trust-too-short
        a command             | Progress             | pre-vote-term-ignored
        a command             | Progress             | reads-dropped-silently
        a command             | Progress             | a new leader never resends
        a command             | Progress             | heartbeats do not reveal
        a command             | Progress             | a leader that hears from no majority
        a command             | Progress             | a server refuses its vote to a shorter log
        a transfer            | Progress             | a leadership transfer never ends
        a transfer            | Progress             | transfer-blocked-by-lease
        a snapshot            | Progress             | snapshot-not-forced
        a snapshot            | Progress             | lost-snapshot-never-resent
        a change              | Leader Completeness  | one-majority-of-two
        a change              | Leader Completeness  | no-joint-configuration
        a change              | Configuration        | members-survive-truncation
        a change              | Progress             | joint-configuration-stays
        a change              | Progress             | removed-leader-stays
        a spare               | Progress             | a server does not stand for election
        a spare               | Progress             | joining-server-never-promoted
        a spare               | Leader Completeness  | half of an even number
        a spare               | Configuration        | old-members-after-snapshot
        a spare               | State Machine Safety | uncommitted-members-in-snapshot
        """)
    @EnabledIfSystemProperty(named = "raftkv.explore.defaults", matches = "true")
    void eachLaterSearchFindsTheMistakesOfItsSubject(String subject, String guarantee, String bug) throws IOException {
        var found = searchFor(subject, MoreMistakes.named(bug));

        assertThat(found).as(bug).startsWith(guarantee);
    }
}
