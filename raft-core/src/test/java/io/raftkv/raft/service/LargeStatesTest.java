package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.transport.TestAuthority;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Session;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.storage.NioDisk;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

class LargeStatesTest extends LoopbackServers {

    private RaftServer start(long cluster, long id, long contact) {
        servers.put(
                id,
                builder(cluster, id)
                        .configureRaft(raft -> raft.withRetainedEntries(1))
                        .join(address(contact))
                        .start(new FileSum()));
        return servers.get(id);
    }

    @Test
    void stateOnDiskAndItsSessionsSurviveARestartAJoinARecoveryAndARestoreWithTls() {
        security = TestAuthority.create(directory, "authority").issue("all", "ip:127.0.0.1");
        builder(CLUSTER, 1).init(new FileSum());
        var first = start(CLUSTER, 1, 1);
        var sent = new CopyOnWriteArrayList<ByteBuffer>();
        var session = new Session(
                request -> {
                    sent.add(request.duplicate());
                    return first.node().propose(request);
                },
                TIMEOUT,
                Session.Clock.SYSTEM);
        assertThat(session.propose(bytes(5)).join()).isEqualTo(bytes(5));
        assertThat(first.node().makeDurable().join())
                .isEqualTo(first.node().status().appliedIndex());
        assertThat(client(CLUSTER, 1).propose(bytes(2)).join()).isEqualTo(bytes(7));
        first.close();
        assertThatThrownBy(first.node().makeDurable()::join).hasCauseInstanceOf(RaftException.Stopped.class);
        Consumer<RaftServer> check = server -> {
            await().ignoreExceptions()
                    .until(() -> server.node().propose(sent.getLast()).join() != null);
            assertThat(server.query(bytes(0)).join()).isEqualTo(bytes(7));
        };

        check.accept(start(CLUSTER, 1, 1));
        check.accept(start(CLUSTER, 2, 1));
        Path backup = directory.resolve("backup");
        servers.get(2L).backup(backup).join();
        servers.values().forEach(RaftServer::close);

        builder(8, 3).initFromSurvivors(FileSum::new, directory.resolve("7-1"), directory.resolve("7-2"));
        check.accept(start(8, 3, 3));
        assertThatThrownBy(() -> builder(9, 4).initFromBackup(new Sum(), backup))
                .hasMessageContaining("with a state in memory");
        builder(9, 4).initFromBackup(new FileSum(), backup);
        check.accept(start(9, 4, 4));
        check.accept(start(9, 5, 4));
        assertThat(client(9, 5).propose(bytes(1)).join()).isEqualTo(bytes(8));
    }

    @Test
    void membersSaveAtDifferentTimes() {
        var saved = new CopyOnWriteArrayList<Long>();
        for (long id : List.of(1L, 2L, 3L)) {
            servers.put(
                    id,
                    initialMember(id, 3)
                            .configureNode(node -> node.withPersistEvery(new RaftNodeConfig.PersistEvery(100, 1 << 30)))
                            .start(new FileSum() {
                                @Override
                                public void checkpoint(Path target) throws IOException {
                                    super.checkpoint(target);
                                    saved.add(id);
                                }
                            }));
        }
        for (int entries : List.of(40, 80, 100)) {
            int before = saved.size();
            while (servers.get(1L).node().status().appliedIndex() < entries) {
                servers.get(1L).propose(bytes(1)).join();
            }
            await().until(() -> saved.size() > before);
        }
        assertThat(saved).containsExactly(2L, 3L, 1L);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void onlyItsOwnerCanReadABackup() throws IOException {
        startAlone();
        Path backup = directory.resolve("backup");

        servers.get(1L).backup(backup).join();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
                .isEqualTo("rw-------");
    }

    @Test
    @Tag("slow")
    void stateInMemoryNeedsNoSecondCopyToBeSavedSentBackedUpOrLoaded() throws Exception {
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx200m",
                        "-XX:+UseG1GC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Blobs.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Has 128 MiB. */
    static final class Blobs implements State<Integer> {
        private final byte[][] blobs = new byte[4096][32 << 10];

        @Override
        public Integer apply(ByteBuffer command) {
            return 0;
        }

        @Override
        public void save(DataOutput out) throws IOException {
            for (byte[] blob : blobs) {
                out.write(blob);
            }
        }

        @Override
        public void load(DataInput in) throws IOException {
            for (byte[] blob : blobs) {
                in.readFully(blob);
            }
        }

        public static void main(String[] args) {
            var state = new Blobs();
            var leader = StoredStateMachine.of(NioDisk.open(Path.of(args[0], "leader")), state);
            var follower = StoredStateMachine.of(NioDisk.open(Path.of(args[0], "follower")), state);
            leader.apply(List.of(new LogEntry(1, 1, EntryType.COMMAND, 0, 0, bytes(0))));
            leader.persist();
            Backup.write(Path.of(args[0], "backup"), 1, () -> 1, leader, () -> {});
            Backup.load(Path.of(args[0], "backup"), cluster -> {}, follower);
            try (var snapshot = leader.snapshot();
                    var receiver = follower.receive(snapshot.manifest())) {
                for (long total = snapshot.manifest().totalBytes(); receiver.offset() < total; ) {
                    var chunk = ByteBuffer.allocate((int) Math.min(1 << 18, total - receiver.offset()));
                    snapshot.read(receiver.offset(), chunk);
                    receiver.write(chunk.flip());
                }
                receiver.complete();
            }
            follower.install(1);
            StoredStateMachine.of(NioDisk.open(Path.of(args[0], "follower")), state);
        }
    }
}
