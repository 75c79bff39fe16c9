package io.raftkv.jepsen.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.raftkv.jepsen.checker.Conclusion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples in {@code recordings.md} work as they are printed, with the recorders that it links to. */
class ManualTest {

    private static final Path MANUAL = Path.of("../raft-core/docs");

    @TempDir
    private Path directory;

    @Test
    void exampleGetsTheVerdictThatIsShown() throws IOException {
        var result = new RaftTrace().add("run.jsonl", blocks("json").getFirst()).check(Duration.ofDays(1));
        assertThat(blocks("console").getFirst())
                .contains(
                        "\tviolation\t" + result.steps() + "\t",
                        result.violation().orElseThrow().text());
    }

    @Test
    void recorderForGoWritesARecording() throws IOException, InterruptedException {
        Files.copy(MANUAL.resolve("recorders/recorder.go"), directory.resolve("recorder.go"));
        Files.writeString(
                directory.resolve("raft.go"), """
                package main

                type Entry struct { Term int; Command any }
                type Args struct { Term, CandidateId int }
                type Reply struct { Term int; VoteGranted bool }
                type Raft struct { me, currentTerm, commitIndex int; role string; log []Entry }

                func (rf *Raft) RequestVote(args *Args, reply *Reply) {
                %s}

                func main() {
                    log, args, reply := []Entry{{}, {1, "x"}}, &Args{2, 0}, &Reply{2, true}
                    own := Fields{"server": 0, "term": 2, "role": "candidate", "log": log[1:]}
                    Record("run.jsonl", own, nil, Message("RequestVote", "to", 1, args))
                    (&Raft{1, 2, 1, "follower", log}).RequestVote(args, reply)
                    own["role"] = "leader"
                    Record("run.jsonl", own, Message("RequestVoteReply", "from", 1, reply))
                }
                """.formatted(blocks("go").getLast()));
        assertRecordsAnElection("go", "run", "recorder.go", "raft.go");
    }

    @Test
    void recorderForPythonWritesARecording() throws IOException, InterruptedException {
        Files.writeString(
                directory.resolve("raft.py"),
                Files.readString(MANUAL.resolve("recorders/recorder.py"))
                        + """
                from types import SimpleNamespace as Object

                def server(name, role):
                    log = [Object(term=1, command="x")]
                    return Object(name=name, current_term=2, role=role, log=log, commit_index=1, voted_for="a")

                self, candidate, request, reply = server("b", "follower"), "a", Object(term=2), {"vote_granted": True}
                record("run.jsonl", server("a", "candidate"), sent=[message("RequestVote", "to", "b", request)])
                %s
                record("run.jsonl", server("a", "leader"), message("RequestVoteReply", "from", "b", reply))
                """.formatted(blocks("python").getLast()));
        assertRecordsAnElection("python3", "raft.py");
    }

    private void assertRecordsAnElection(String... command) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        var program = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        Process process;
        try {
            process = program.start();
        } catch (IOException e) {
            process = abort(command[0] + " is not installed");
        }
        assertThat(process.waitFor()).as(Files.readString(output)).isZero();

        Path file = directory.resolve("run.jsonl");
        var result = new RaftTrace().read(file).check(Duration.ofDays(1));
        assertThat(result.conclusion()).isEqualTo(Conclusion.GOOD);
        assertThat(result.notes()).isEmpty();
        var reading = new Reading();
        reading.add("run.jsonl", Files.readString(file));
        List<Turn> turns = reading.runs().getFirst().order().turns();
        for (int i = 0; i < 2; i++) {
            assertThat(turns.get(i).messages().sent())
                    .containsExactly(turns.get(i + 1).messages().received());
        }
    }

    private static List<String> blocks(String language) throws IOException {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(MANUAL.resolve("recordings.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
    }
}
