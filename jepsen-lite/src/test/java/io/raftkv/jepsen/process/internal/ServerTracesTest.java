package io.raftkv.jepsen.process.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.sim.Trace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerTracesTest {

    private static final long BEGUN = 7_000;
    private static final Recording.Heading HEADING = new Recording.Heading("a run", "", "", "");

    @TempDir
    private Path directory;

    @BeforeEach
    void writeTraces() throws IOException {
        var fault = new Event(
                300, Event.NEMESIS, EventType.INFO, "kill", null, Map.of("phase", "start", "fault", "kill S2"), null);
        ServerTraces.writeFaults(directory, BEGUN, new History(List.of(fault)));
        write("n1.trace.1", state(11, 10), step(11, 20), state(11, 30), step(11, 40));
        write("n1.trace", state(11, 50), step(11, 350), step(11, 900));
        write("n2.trace", state(22, 15), step(22, 60), step(22, 320), "{\"server\":22,\"now\":7400,\"inp");
    }

    @Test
    void partOfARunBeginsWithTheLatestStateOfEachServer() {
        assertThat(recording(200, 500, List.of(new Trace.Event.Note(330, "Client 1 reads"))))
                .containsExactly(
                        "{\"servers\":[11,22]}",
                        "{\"now\":0,\"summary\":\"What the servers did before is left out.\"}",
                        "{\"now\":0,\"said\":\"The tester begins.\"}",
                        state(22, 15 - BEGUN),
                        state(11, 50 - BEGUN),
                        step(22, 60 - BEGUN),
                        "{\"now\":200,\"summary\":\"\"}",
                        "{\"now\":300,\"said\":\"Fault kill: kill n2\"}",
                        step(22, 320 - BEGUN),
                        "{\"now\":330,\"said\":\"Client 1 reads\"}",
                        step(11, 350 - BEGUN));
    }

    @Test
    void serversWithoutTracesHaveNoRecording() throws IOException {
        for (String name : List.of("n1.trace", "n1.trace.1", "n2.trace")) {
            Files.delete(directory.resolve(name));
        }
        Files.writeString(directory.resolve("n1.log"), "");

        assertThat(new ServerTraces(directory).recording(0, 500, HEADING, List.of()))
                .isEmpty();
    }

    @Test
    void tracesAreDeletedAndLogsAreKept() throws IOException {
        Path log = Files.writeString(directory.resolve("n1.log"), "");

        new ServerTraces(directory).delete();

        assertThat(directory).isDirectoryContaining(log::equals).isDirectoryNotContaining(ServerTraces::isPart);
    }

    private List<String> recording(long from, long to, List<Trace.Event> notes) {
        return new ServerTraces(directory)
                .recording(from, to, HEADING, notes)
                .lines()
                .skip(1)
                .toList();
    }

    private void write(String name, String... lines) throws IOException {
        Files.writeString(directory.resolve(name), String.join("\n", lines));
    }

    private static String state(long server, long time) {
        return "{\"server\":" + server + ",\"now\":" + (BEGUN + time)
                + ",\"input\":null,\"rules\":[],\"effects\":{},\"before\":{},\"after\":{\"role\":\"LEADER\"}}";
    }

    private static String step(long server, long time) {
        return "{\"server\":" + server + ",\"now\":" + (BEGUN + time)
                + ",\"input\":null,\"rules\":[],\"effects\":{},\"before\":{},\"after\":{}}";
    }
}
