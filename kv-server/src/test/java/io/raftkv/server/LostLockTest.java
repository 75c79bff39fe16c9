package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.ctl.KvctlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What {@code kvctl} does when it loses a lock, a leadership or a lease. */
@Timeout(300)
@EnabledOnOs(OS.LINUX)
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class LostLockTest {
    private static final String LONG_TTL = "--ttl=200";

    private final TestServers.Place place = TestServers.place("n1");
    private TestServers servers;
    private KvClient client;

    /** The programs write the ids of their processes to this file. */
    private Path pids;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        pids = Files.createFile(directory.resolve("pids"));
        servers = new TestServers(directory);
        servers.form(List.of(place));
        client = TestServers.client(List.of(place));
    }

    @AfterEach
    void stop() {
        client.close();
        servers.close();
    }

    @Test
    void deletedKeyStopsAllProcessesEvenOrphansAndThoseThatIgnoreSigterm() throws Exception {
        var run = lock(
                LONG_TTL,
                "trap '' TERM; (sleep 300 & echo $! >>$0); env -i sleep 300 & echo $! >>$0; echo $$ >>$0; wait");
        awaitProcesses(3);

        client.delete(Delete.of(KeyRange.prefix("job/")));

        assertThat(run.get().code()).isEqualTo(1);
        assertThat(run.get().err())
                .isEqualTo(
                        "kvctl lock: the lock job was lost, because its key or its lease was deleted; the program was stopped\n");
        assertThat(Files.readAllLines(pids)).noneMatch(LostLockTest::isRunning);
    }

    @Test
    void programIsStoppedIfTheLeaseCannotBeRenewed() throws Exception {
        var run = lock("--ttl=5", "echo $$ >>$0; exec sleep 300");
        await().until(() -> run.isDone() || Files.size(pids) > 0);

        servers.stop(place);

        assertThat(run.get().code()).isEqualTo(1);
        assertThat(Files.readAllLines(pids)).noneMatch(LostLockTest::isRunning);
    }

    @Test
    void lossJustBeforeTheProgramExitsIsReported() throws Exception {
        var run = lock(LONG_TTL, "trap '' TERM; echo $$ >>$0; while [ -e $0 ]; do :; done");
        awaitProcesses(1);

        client.delete(Delete.of(KeyRange.prefix("job/")));
        Files.delete(pids);

        assertThat(run.get().code()).isEqualTo(1);
        assertThat(run.get().err()).contains("its key or its lease was deleted");
    }

    @Test
    void programIsStillSupervisedAfterASignalToKvctl() throws Exception {
        var errors = pids.resolveSibling("errors");
        var kvctl = KvctlRun.process(
                        "--endpoints=" + place.endpoint(),
                        "lock",
                        LONG_TTL,
                        "job",
                        "--",
                        "sh",
                        "-c",
                        "echo $$ >>$0; exec sleep 300",
                        pids.toString())
                .redirectError(errors.toFile())
                .start();
        try {
            awaitProcesses(1);

            kvctl.toHandle().destroy();
            client.delete(Delete.of(KeyRange.prefix("job/")));

            assertThat(kvctl.waitFor()).isNotZero();
            assertThat(errors).content().contains("the program was stopped");
            assertThat(Files.readAllLines(pids)).noneMatch(LostLockTest::isRunning);
        } finally {
            kvctl.destroyForcibly();
        }
    }

    @Test
    void leaderSaysWhyItNoLongerLeads() {
        var run = KvctlRun.of(
                words("elect", LONG_TTL, "boss", "me"),
                () -> client.leases()
                        .revoke(client.get(Get.of(KeyRange.prefix("boss/")))
                                .pairs()
                                .getFirst()
                                .lease()));

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("no longer the leader of boss, because its key or its lease was deleted");
    }

    @Test
    void keepAliveReportsTheEndOfItsLeaseInJsonToo() {
        long lease = client.leases().grant(Duration.ofSeconds(10)).id();

        var run = KvctlRun.of(
                words("lease", "keep-alive", "-w=json", Long.toHexString(lease)),
                () -> client.leases().revoke(lease));

        assertThat(run.err()).contains("expired or revoked");
        assertThat(run.code()).isOne();
    }

    private Future<KvctlRun> lock(String ttl, String script) {
        var run = new FutureTask<>(
                () -> KvctlRun.of(words("lock", ttl, "job", "--", "sh", "-c", script, pids.toString())));
        Thread.ofPlatform().daemon().start(run);
        return run;
    }

    private List<String> words(String... command) {
        return Stream.concat(Stream.of("--endpoints=" + place.endpoint(), "--command-timeout=1m"), Stream.of(command))
                .toList();
    }

    private void awaitProcesses(int count) {
        await().until(() -> Files.readAllLines(pids).size() == count);
    }

    /** A process that has exited has no command, even while it is a zombie. */
    private static boolean isRunning(String pid) {
        return ProcessHandle.of(Long.parseLong(pid))
                .flatMap(process -> process.info().command())
                .isPresent();
    }

    @Test
    void programGetsTheLocaleOfTheCallerOfTheLauncher() throws Exception {
        for (var callers : List.of("C", "")) {
            var kvctl = KvctlRun.process(
                    "--endpoints=" + place.endpoint(),
                    "lock",
                    LONG_TTL,
                    "job",
                    "--",
                    "sh",
                    "-c",
                    "echo ${LC_ALL-unset} >>$0",
                    pids.toString());
            kvctl.command().add(1, "-Draftkv.callers-locale=" + callers);
            kvctl.environment().put("LC_ALL", "C.UTF-8");
            assertThat(kvctl.start().waitFor()).isZero();
        }

        assertThat(Files.readAllLines(pids)).containsExactly("C", "unset");
    }
}
