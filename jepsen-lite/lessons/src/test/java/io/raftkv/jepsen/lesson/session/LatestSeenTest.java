package io.raftkv.jepsen.lesson.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class LatestSeenTest {

    /** Positive numbers are revisions of answers, negative ones those of the client's own writes. */
    @Property(tries = 300)
    void acceptedAnswersNeverGoBackNorMissTheClientsOwnWrites(@ForAll List<@IntRange(min = -9, max = 9) Integer> run) {
        var session = new LatestSeen();
        long latest = 0;
        for (int revision : run) {
            if (revision < 0) {
                session.wrote(-revision);
                latest = Math.max(latest, -revision);
            } else {
                assertThat(session.accept(revision)).isEqualTo(revision >= latest);
                latest = Math.max(latest, revision);
            }
        }
    }
}
