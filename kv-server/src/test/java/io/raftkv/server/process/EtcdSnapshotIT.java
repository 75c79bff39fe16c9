package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.common.FreePorts;
import io.raftkv.server.backup.TestSnapshots;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves data to an etcd and back. The hashes that both sides compute must be the same. */
@Tag("slow")
class EtcdSnapshotIT {
    @TempDir
    Path directory;

    @Test
    @Timeout(600)
    void anEtcdTakesOurDataAndGivesItBack() throws IOException, InterruptedException, KvException {
        assumeTrue(
                isInstalled("etcd") && isInstalled("etcdctl"), "etcd is not installed (Debian etcd-server, -client)");
        var store = TestSnapshots.store(200);
        var saved = TestSnapshots.save(store, directory.resolve("ours"));
        var ports = FreePorts.pick(2);
        var endpoint = "127.0.0.1:" + ports.get(0);
        var peerUrl = "http://127.0.0.1:" + ports.get(1);
        run( // since 3.6, only etcdutl can restore
                isInstalled("etcdutl") ? "etcdutl" : "etcdctl",
                "snapshot",
                "restore",
                saved.toString(),
                "--data-dir=" + directory.resolve("etcd"),
                "--initial-cluster=default=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl);
        var etcd = start(
                "etcd",
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=http://" + endpoint,
                "--advertise-client-urls=http://" + endpoint,
                "--listen-peer-urls=" + peerUrl);
        try {
            await().atMost(ServerProcess.TIMEOUT)
                    .until(() -> !run("etcdctl", "--endpoints=" + endpoint, "endpoint", "status")
                            .isEmpty());
            assertThat(hash(endpoint)).isEqualTo(store.hash(0).hash());

            run("etcdctl", "--endpoints=" + endpoint, "put", "--lease=5", "from etcd", "value");
            int hash = hash(endpoint);
            var theirs = directory.resolve("theirs");
            run("etcdctl", "--endpoints=" + endpoint, "snapshot", "save", theirs.toString());
            TestSnapshots.restore(theirs, "--data-dir=" + directory.resolve("back"), "--bump-revision=0");
            try (var rocks = RocksStore.open(directory.resolve("back").resolve("store"))) {
                var back = new MvccStore(rocks);
                assertThat(back.hash(0).hash()).isEqualTo(hash);
                assertThat(back.state().revision()).isEqualTo(store.state().revision() + 1);
                assertThat(back.leases().keysOf(5, Caller.MEMBER, ResponseLimit.UNLIMITED))
                        .hasSize(store.leases()
                                        .keysOf(5, Caller.MEMBER, ResponseLimit.UNLIMITED)
                                        .size()
                                + 1);
            }
        } finally {
            etcd.destroyForcibly().waitFor();
        }
    }

    private int hash(String endpoint) throws IOException, InterruptedException {
        var line = run("etcdctl", "--endpoints=" + endpoint, "endpoint", "hashkv");
        return Integer.parseUnsignedInt(line.strip().split(", ")[1]);
    }

    private static boolean isInstalled(String program) {
        return List.of(System.getenv("PATH").split(File.pathSeparator)).stream()
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, program)));
    }

    private Process start(String... command) throws IOException {
        var builder = new ProcessBuilder(command)
                .redirectOutput(directory.resolve("output").toFile())
                .redirectError(directory.resolve("errors").toFile());
        builder.environment().put("ETCDCTL_API", "3");
        return builder.start();
    }

    private String run(String... command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("ETCDCTL_API", "3");
        var process = builder.start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return output;
    }
}
