package io.raftkv.raft.explorer.build;

import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.script.Catalogue;
import io.raftkv.raft.scenario.transcript.ScenarioRecording;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Plays the scenarios that a browser cannot play itself, and records them. */
final class RecordedLessons {

    /** The scenarios about logs on disk and snapshots; {@code recorded-lessons.js} has their questions. */
    private static final List<String> NAMES = List.of(
            "vote-survives-a-crash",
            "bug-vote-not-forced",
            "acknowledged-but-not-forced",
            "bug-force-error-ignored",
            "torn-log-tail-against-a-damaged-middle",
            "bug-wiped-voter",
            "snapshot-for-a-slow-follower",
            "crash-in-the-middle-of-a-snapshot-install",
            "bug-snapshot-not-forced",
            "bug-log-snapshot-gap",
            "bug-uncommitted-config-in-snapshot",
            "bug-config-after-remote-snapshot");

    private static final long SEED = 1;

    private RecordedLessons() {}

    /** The recordings by the names of the scenarios. */
    static Map<String, String> texts() {
        var texts = new TreeMap<String, String>();
        for (Scenario scenario : Catalogue.scenarios()) {
            String name = scenario.lesson().name();
            if (NAMES.contains(name)) {
                texts.put(
                        name,
                        ScenarioRecording.of(
                                scenario,
                                SEED,
                                failure -> System.err.println(
                                        "explorer: this core fails the lesson " + name + "; the page shows how")));
            }
        }
        return texts;
    }
}
