package io.raftkv.server.localcluster.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionProgressTest {

    private static final long CANDIDATE = -6519246311833471962L;

    @TempDir
    Path directory;

    @Test
    void reasonIsTheFurthestStageThatOneElectionHasReached() throws IOException {
        try (var progress = new ElectionProgress(
                Stream.of("n1", "n2", "n3").map(directory::resolve).toList())) {
            assertThat(progress.whyNoLeader()).contains("no server has asked");

            receive("PreVote", 2, 0, false);
            receive("PreVoteResponse", CANDIDATE, 0, true);
            assertThat(progress.whyNoLeader()).contains("no majority says yes");

            receive("PreVoteResponse", 2, 0, true);
            assertThat(progress.whyNoLeader()).contains("no RequestVote arrives");

            receive("RequestVote", 2, 1, false);
            receive("RequestVoteResponse", 2, 1, true);
            receive("RequestVoteResponse", CANDIDATE, 2, true);
            receive("RequestVoteResponse", 2, 2, false);
            assertThat(progress.whyNoLeader()).contains("none gets the votes of a majority");

            receive("RequestVoteResponse", 3, 2, true);
            receive("PreVote", 2, 2, false);
            assertThat(progress.whyNoLeader()).contains("has not become the leader");

            trace("{'after':{'role':'LEADER'}}");
            assertThat(progress.whyNoLeader()).contains("has not stayed the leader");
        }
    }

    private void receive(String kind, long from, long term, boolean isGranted) throws IOException {
        trace("{'input':{'message':{'kind':'%s','from':%s,'to':%s,'term':%s,'voteGranted':%s}}}"
                .formatted(kind, from, CANDIDATE, term, isGranted));
    }

    private void trace(String line) throws IOException {
        Files.writeString(
                directory.resolve("n1"),
                line.replace('\'', '"') + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
