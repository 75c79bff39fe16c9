package io.raftkv.raft.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.playback.view.Explorer;
import io.raftkv.raft.playback.view.Json;
import org.junit.jupiter.api.Test;

/** What the scripts of the page get to see. */
class ExplorerTest {

    private final Explorer explorer = new Explorer(3);

    @Test
    void pageSeesWhichTimerRunsOutFirst() {
        assertThat(explorer.see()).contains("\"next\":\"t2\"");
    }

    @Test
    void pageSeesTheRulesThatAServerApplies() {
        assertThat(explorer.act("t2"))
                .contains("{\"server\":2,\"rules\":[\"ELECTION_TIMEOUT\",\"ASK_BEFORE_ELECTION\"],\"answers\":[]}");
    }

    @Test
    void pageSeesTheVotesOfACandidate() {
        explorer.act("t2");
        assertThat(explorer.act("d1")).contains("\"votes\":[2]");
        assertThat(explorer.act("d4")).contains("\"role\":\"CANDIDATE\"", "\"votes\":[2]");
    }

    @Test
    void lateAnswerToAPreVoteIsNotAVote() {
        explorer.repeat("t2.d1.d2.d4");
        assertThat(explorer.act("d5")).contains("\"role\":\"CANDIDATE\"", "\"votes\":[2]");
    }

    @Test
    void pageSeesMessagesWithThePapersFieldNames() {
        assertThat(explorer.act("t2"))
                .contains("\"kind\":\"PreVote\",\"number\":1", "\"fields\":{\"lastLogIndex\":0,\"lastLogTerm\":0}");
    }

    @Test
    void impossibleActionIsExplained() {
        assertThat(explorer.act("d77")).isEqualTo("{\"impossible\":\"there is no message 77 on its way\"}");
        assertThat(explorer.act("?")).isEqualTo("{\"impossible\":\"not an action: '?'\"}");
    }

    @Test
    void readIsAnsweredOnTheWayToTheClient() {
        explorer.act("t2");
        for (int message = 1; message < 40; message++) {
            explorer.act("d" + message);
        }
        explorer.act("r2");
        var answers = new StringBuilder();
        for (int message = 1; message < 60; message++) {
            answers.append(explorer.act("d" + message));
        }
        assertThat(answers).contains("The read is served as soon as entry 1 is applied.");
    }

    @Test
    void textIsEscaped() {
        assertThat(Json.write("a\"b\\c\n")).isEqualTo("\"a\\\"b\\\\c\\u000a\"");
    }
}
