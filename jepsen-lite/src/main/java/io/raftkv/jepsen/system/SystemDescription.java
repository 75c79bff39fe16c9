package io.raftkv.jepsen.system;

import static java.util.Objects.requireNonNull;

import io.raftkv.common.Internal;
import io.raftkv.jepsen.checker.ConsistencyModel;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.Latency;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link SystemFile} says. Commands are lists of words, and like the files still contain {@link Placeholders}.
 *
 * @param file as the user named it
 * @param ports by name, in the order of the file
 * @param files the texts of the files in each server's directory, by name
 * @param setup runs before the first start of each server; may be empty
 * @param processes the commands that make up one server, by name
 * @param ready null if only the answer to a client shows that
 * @param bootstrap runs once, when all servers are ready; may be empty
 * @param leader null if the tester cannot know who leads
 * @param client empty if the file has none
 * @param version prints the version of the server; may be empty
 * @param timeout how long a client may take for a request
 * @param faults the nemeses from which a search chooses; empty for the usual ones
 * @param allowsProxies whether servers reach each other only at the addresses that they are told
 */
@Internal
public record SystemDescription(
        Path file,
        int servers,
        Map<String, Integer> ports,
        Peers peers,
        Map<String, String> environment,
        Map<String, String> files,
        List<String> setup,
        Map<String, List<String>> processes,
        @Nullable Probe ready,
        List<String> bootstrap,
        @Nullable Probe leader,
        List<String> client,
        List<String> version,
        Duration timeout,
        String workload,
        ConsistencyModel consistency,
        List<String> faults,
        Duration faultInterval,
        boolean allowsProxies) {

    /** Each client that waits at a paused server can catch it with a stale answer when it resumes. */
    private static final int CLIENTS_PER_SERVER = 4;

    private static final int RATE = 200;

    /** How a list of servers is written: {@code each} for each of them. */
    public record Peers(String each, String separator) {}

    /**
     * A question about one server.
     *
     * @param command must exit with 0; empty to look at the server's own output since its start instead
     * @param text must occur in the output; may be empty
     */
    public record Probe(List<String> command, String text) {}

    /** Where all commands run. */
    public Path directory() {
        return requireNonNull(file.toAbsolutePath().normalize().getParent());
    }

    /** The settings that a test of this system shares with one of a program. */
    public NodeProgram program() {
        return new NodeProgram(
                List.of(file.toString()),
                false,
                1,
                Latency.NONE,
                faultInterval,
                Topology.GRID,
                consistency,
                0,
                0,
                NodeProgram.TXN_LENGTH,
                0);
    }

    /** The usual test of this system with some faults. */
    public TestSpec test(String nemesis, long seed) {
        Duration time = faultInterval.multipliedBy(6);
        return new TestSpec(
                workload,
                nemesis,
                servers,
                CLIENTS_PER_SERVER * servers,
                RATE,
                time,
                seed,
                Conditions.USUAL,
                program());
    }
}
