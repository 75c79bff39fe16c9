package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Two of a keyspace's three machines are silent, and have a write that the third one lacks. */
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class SilentMachinesIT {
    private static final String RECOVER = "--user=root:p keyspace recover events --confirm=events";

    private TestServers cluster;
    private int survivor;
    private int[] silent;

    @BeforeEach
    void silenceTheMajority(@TempDir Path directory) {
        cluster = new TestServers(directory, 5);
        cluster.start(1, 2, 3, 4, 5);
        cluster.kvctl(1, "user add root:p").ok();
        cluster.kvctl(1, "auth enable").ok();
        String placed = cluster.kvctl(1, "--user=root:p keyspace add events").ok();
        List<Integer> machines = IntStream.rangeClosed(1, 5)
                .filter(member -> placed.substring(placed.indexOf("serves on")).contains("n" + member))
                .boxed()
                .toList();
        survivor = machines.getFirst();
        silent = new int[] {machines.get(1), machines.get(2)};
        awaitList("events, ready");
        asRoot("--keyspace=events put early write").ok();
        asRoot("--keyspace=events get early").ok();
        cluster.stop(survivor);
        await().untilAsserted(() -> cluster.kvctl(silent[0], "--user=root:p --keyspace=events put late write")
                .ok());
        cluster.stop(silent);
        cluster.start(survivor);
        awaitList("events, no majority");
        await().until(() -> asRoot("keyspace status -w simple").text().split(", silent,", -1).length == 3
                && asRoot("keyspace status -w simple").text().contains("n" + survivor + ", up,"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void silenceAloneGivesUpNoWrite() {
        String names = "n" + silent[0] + ", n" + silent[1];
        assertThat(cluster.kvctl(survivor, RECOVER).failed()).contains("may have its latest writes: " + names);
        assertThat(asRoot("keyspace remove events --confirm=events").failed())
                .contains("may still be serving it: " + names);

        cluster.start(silent);
        awaitList("events, ready");
        assertThat(asRoot("--keyspace=events get late").ok()).contains("write");
    }

    @Test
    void drainedMachinesAreGivenUpAndDoNotServeTheOldKeyspaceWhenTheyReturn() {
        for (int machine : silent) {
            cluster.kvctl(survivor, RECOVER).failed();
            asRoot("keyspace drain --no-wait n" + machine).ok();
        }
        cluster.kvctl(survivor, RECOVER).ok();
        assertThat(cluster.kvctl(survivor, "--keyspace=events get early").failed())
                .contains("user name is empty");

        cluster.start(silent);
        assertThat(cluster.kvctl(silent[0], "--user=root:p --keyspace=events get --prefix  --keys-only")
                        .ok())
                .contains("early")
                .doesNotContain("late");
    }

    private TestServers.Said asRoot(String line) {
        return cluster.kvctl(survivor, "--user=root:p " + line);
    }

    private void awaitList(String text) {
        await().until(() -> asRoot("keyspace list").text().contains(text));
    }
}
