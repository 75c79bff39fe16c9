package io.raftkv.jepsen.report;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.report.internal.ServerRecording;
import io.raftkv.jepsen.workload.KeyVersions;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The content of a report. The same input gives the same page, byte by byte.
 *
 * @param title what was run, such as {@code register under partitions}
 * @param findings the results of the checkers, in the order of the page
 * @param configuration of the run: world, workload, nemesis, nodes, clients, rate, time, seed, versions; shown in the
 *     order of the map
 * @param reproduction the command that repeats the run; empty if there is none
 * @param furtherCommands other useful commands for the run, each with its purpose as the key; shown in the order of the
 *     map
 * @param history the events of clients and faults
 * @param messageDiagram the messages between the servers; {@link MessageDiagram#NONE} if they are unknown
 * @param recording what the servers did, from {@link ServerRecording}; empty if it is unknown
 * @param logs what programs have logged, by their names
 * @param versions of the key about which a store was wrong; {@link KeyVersions#NONE} if there is none
 */
public record ReportInput(
        String title,
        List<Finding> findings,
        Map<String, String> configuration,
        String reproduction,
        Map<String, String> furtherCommands,
        History history,
        MessageDiagram messageDiagram,
        String recording,
        Map<String, String> logs,
        KeyVersions versions) {

    /** Copies the collections. */
    public ReportInput {
        Objects.requireNonNull(title, "title");
        Objects.requireNonNull(reproduction, "reproduction");
        Objects.requireNonNull(history, "history");
        Objects.requireNonNull(messageDiagram, "messageDiagram");
        Objects.requireNonNull(recording, "recording");
        findings = List.copyOf(findings);
        logs = Collections.unmodifiableMap(new LinkedHashMap<>(logs));
        furtherCommands = Collections.unmodifiableMap(new LinkedHashMap<>(furtherCommands));
        configuration = Collections.unmodifiableMap(new LinkedHashMap<>(configuration));
    }

    /** The conclusion for the whole run: that of the worst finding, and unknown if nothing was checked. */
    public Conclusion verdict() {
        return Conclusion.ofAll(findings.stream().map(Finding::conclusion).toList());
    }
}
