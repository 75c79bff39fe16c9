package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.internal.node.VersionSwitch;
import io.raftkv.raft.internal.transport.TestAuthority;
import io.raftkv.raft.node.ApplyException;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.OnDiskState;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.VersionedState;
import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Sum;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApplicationUpgradeTest extends LoopbackServers {
    /** A {@link Sum} that multiplies each addend by the version. A migration adds 1,000, and a negative addend is poison. */
    private record Release(int minVersion, int maxVersion, State<ByteBuffer> sum, boolean migrationFails)
            implements VersionedState<ByteBuffer>, Queryable<ByteBuffer> {
        @Override
        public ByteBuffer apply(ByteBuffer command, VersionedState.Context context) throws IOException {
            long addend = command.getLong();
            ByteBuffer result = sum.apply(bytes(addend * context.version()));
            if (addend < 0) {
                throw new IOException("poison at " + context.index());
            }
            return result;
        }

        @Override
        public void migrate(int toVersion) {
            sum.apply(bytes(1_000));
            if (migrationFails) {
                throw new IllegalStateException("duplicate column");
            }
        }

        @Override
        public ByteBuffer query(ByteBuffer question) {
            return (ByteBuffer) ((Queryable<?>) sum).query(question);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            sum.save(out);
        }

        @Override
        public void load(DataInput in) throws IOException {
            sum.load(in);
        }

        @Override
        public Optional<OnDiskState<?>> partOnDisk() {
            return sum.partOnDisk();
        }
    }

    private boolean isOnDisk;

    private Release release(int min, int max) {
        return new Release(min, max, isOnDisk ? new FileSum() : new Sum(), /* migrationFails= */ false);
    }

    @Test
    void versionAdvancesOnlyWhenEveryMemberSupportsTheNextAndHasSavedTheLast() {
        var ready = new VersionSwitch.Member(1, 1, 3);

        assertThat(VersionSwitch.next(List.of(ready, ready))).contains(VersionSwitch.to(2));
        assertThat(VersionSwitch.next(List.of(ready, new VersionSwitch.Member(0, 0, 2))))
                .contains(VersionSwitch.to(1));
        for (var other : List.of(
                VersionSwitch.Member.SILENT, new VersionSwitch.Member(1, 1, 1), new VersionSwitch.Member(1, 0, 3))) {
            assertThat(VersionSwitch.next(List.of(ready, other))).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void versionSwitchesOnceAndSurvivesAJoinARestoreAndARecoveryWithTls(boolean onDisk) {
        isOnDisk = onDisk;
        security = TestAuthority.create(directory, "authority").issue("all", "ip:127.0.0.1");
        create(2, () -> release(1, 1).sum());
        var client = client(CLUSTER, 1);
        assertThatThrownBy(() -> restart(1, release(2, 3))).hasMessageContaining("too new");
        restart(1, release(1, 3));
        assertThat(client.propose(bytes(1)).join()).isEqualTo(bytes(1));

        restart(2, release(1, 2));
        await().until(() -> client.version().join() == 2);
        await().ignoreExceptions()
                .until(() -> servers.get(1L).node().propose(VersionSwitch.to(2)).join() == null);
        assertThat(client.propose(bytes(1)).join()).isEqualTo(bytes(1_003));
        assertThatThrownBy(() -> restart(3, release(1, 1).sum())).hasMessageContainingAll("too old", "has version 2");
        assertThat(client.members().join().members()).hasSize(2);
        assertThat(valueAt(restart(3, release(2, 2)))).isEqualTo(1_003);
        Path backup = directory.resolve("backup");
        servers.get(3L).backup(backup).join();
        servers.values().forEach(RaftServer::close);
        assertThatThrownBy(() -> restart(3, release(1, 1))).hasMessageContaining("too old");

        assertThatThrownBy(() -> builder(8, 8).initFromBackup(release(1, 1), backup))
                .hasMessageContaining("too old");
        builder(8, 8).initFromBackup(release(1, 2), backup);
        builder(9, 9).initFromSurvivors(() -> release(1, 2), directory.resolve("7-3"));
        for (long id : List.of(8L, 9L)) {
            try (var server = builder(id, id).join(address(id)).start(release(2, 2))) {
                assertThat(server.propose(bytes(1)).join()).isEqualTo(bytes(1_005));
            }
        }
    }

    @Test
    void newClusterBeginsAtTheNewestVersion() {
        create(1, () -> release(2, 3));

        assertThat(servers.get(1L).version()).isEqualTo(3);
        assertThat(valueAt(servers.get(1L))).isEqualTo(1_000);
    }

    @Test
    void orderlyRestartAppliesNothingAgain() {
        create(1, Sum::new);
        var first = servers.get(1L);
        first.propose(bytes(-5)).join();

        assertThat(valueAt(restart(1, release(1, 1)))).isEqualTo(-5);
        assertThat(first.isSaved()).isTrue();
    }

    private ApplyException failureOf(long id) {
        var failure = servers.get(id).node().failure().toCompletableFuture();
        await().until(failure::isDone);
        return (ApplyException) failure.exceptionNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void poisonCommandIsNamedReadAndSkippedWithItsRepetitions(boolean onDisk) {
        isOnDisk = onDisk;
        create(1, () -> release(1, 1));
        var client = client(CLUSTER, 1);
        client.propose(bytes(5)).join();
        var poison = client.propose(bytes(-1));
        String entry = failureOf(1).entryId();

        assertThat(failureOf(1)).hasMessageContainingAll(entry, "poison at " + ApplyException.indexIn(entry));
        assertThat(builder(CLUSTER, 1).readEntry(entry)).isEqualTo(bytes(-1));
        assertThatThrownBy(() -> builder(CLUSTER, 1).readEntry("9" + entry)).hasMessageContaining("has no entry");
        assertThat(builder(8, 8).skipEntry(entry).initFromSurvivors(() -> release(1, 1), directory.resolve("7-1")))
                .contains("log entry " + entry + " was skipped");

        assertThat(valueAt(restart(1, release(1, 1), builder -> builder.skipEntry(entry))))
                .isEqualTo(5);
        assertThatThrownBy(poison::join).hasCauseInstanceOf(RaftException.OutcomeUnknown.class);
        restart(1, release(1, 1));
        assertThat(valueAt(restart(2, release(1, 1)))).isEqualTo(5);
        assertThat(client.propose(bytes(1)).join()).isEqualTo(bytes(6));
    }

    @Test
    @Tag("slow")
    void entryThatAnotherMemberHasAppliedCannotBeSkipped() {
        create(3, Sum::new);
        restart(3, release(1, 1));
        servers.get(1L).propose(bytes(-1)).join();
        String entry = failureOf(3).entryId();

        assertThatThrownBy(() -> restart(3, release(1, 1), builder -> builder.skipEntry(entry)))
                .hasMessageContaining("has applied it");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void oldProgramSkipsAFailedMigrationAndACorrectedOneRepeatsIt(boolean onDisk) {
        isOnDisk = onDisk;
        create(1, () -> release(1, 1));
        servers.get(1L).propose(bytes(5)).join();
        var faulty = new Release(1, 2, release(1, 1).sum(), /* migrationFails= */ true);
        restart(1, faulty);
        String entry = failureOf(1).entryId();
        assertThat(failureOf(1)).hasMessageContaining("A failed migration");

        var unskipped = restart(1, release(1, 1).sum()).node().failure().toCompletableFuture();
        assertThatThrownBy(unskipped::join)
                .hasMessageContainingAll("from version 1 to 2", "skipEntry(\"" + entry + "\")");

        assertThat(valueAt(restart(1, release(1, 1).sum(), builder -> builder.skipEntry(entry))))
                .isEqualTo(5);

        var meters = new SimpleMeterRegistry();
        var corrected = restart(1, release(1, 2), builder -> builder.meters(meters));
        assertThat(meters.get("raft.state.version.max").gauge().value()).isEqualTo(2);
        await().until(() -> meters.get("raft.state.version").gauge().value() == 2);
        assertThat(valueAt(corrected)).isEqualTo(1_005);
    }
}
