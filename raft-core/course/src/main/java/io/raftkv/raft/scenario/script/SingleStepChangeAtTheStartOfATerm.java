package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.util.Set;

/** Why a leader must commit an entry of its term before it changes members (Ongaro on raft-dev, July 2015). */
public final class SingleStepChangeAtTheStartOfATerm implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "single-step-change-at-the-start-of-a-term",
                "Single-step change at the start of a term",
                "D 4.1; raft-dev, July 2015",
                """
                The dissertation's simpler way to change members adds or removes one server at a time, so that old and
                new majorities always overlap. Later, its author found a bug: two leaders of different terms can each
                change one server of the same four, and then their majorities need not overlap.

                First the script checks such majorities. Then a leader is asked to change members as soon as it is
                elected.

                Predict: how does it answer? What does it wait for?
                """,
                """
                There are four servers. S1 adds S5 in term 1, but only S1 and S5 have that entry. S2 is elected by S2,
                S3 and S4, which do not know of it. It removes S1 with the help of S3: two of three. Then S1, S4 and S5
                are three of five and elect S1 again. A committed change is lost, and with it any other committed
                entries.

                The solution is that a leader first commits an entry of its own term. S2 would have needed three of four
                servers for that. Then S1 could no longer be elected, because one of its voters would have an entry of a
                later term. So the leader in this scenario refused the change until it had committed such an entry.

                The servers here do this for joint consensus as well, which does not have this bug. The rule costs
                nothing, because a leader commits its first entry at once anyway.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.say("Two ways to change one of four servers, and a majority for each.");
        var added = Configuration.of(1L, 2L, 3L, 4L, 5L);
        var removed = Configuration.of(2L, 3L, 4L);
        stage.expect("S1, S4 and S5 are a majority of the five", added.isMajority(Set.of(1L, 4L, 5L)::contains));
        stage.expect("S2 and S3 are a majority of the three", removed.isMajority(Set.of(2L, 3L)::contains));
        stage.say("These majorities have no server in common.");

        stage.cast(4);
        stage.castNew(5);
        stage.start();
        stage.network().hold(AppendEntries.class);
        stage.offstage("S1 is elected. Its first entry is delayed.", () -> stage.passUntilLeader(1));
        stage.say("S1 is asked at once to add S5.");
        Request early = stage.server(1).change(new MembershipChange.Step.AddVoter(5, "S5"));
        stage.expect("S1 refuses", early::hasFailed);

        stage.say("The entry arrives.");
        stage.network().release();
        stage.settle();
        stage.expect("S1 has committed an entry of its term", stage.log(1).commitIndex() == 1);
        Request later = stage.server(1).change(new MembershipChange.Step.AddVoter(5, "S5"));
        stage.settle();
        stage.show();
        stage.expect("now the change succeeds", later::isDone);
        stage.expect("S5 has a vote", stage.raft(5).configuration().isVoter(5));
    }
}
