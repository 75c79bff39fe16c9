package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.storage.StorageException;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Trouble that need not stop a server, or let its log grow without bound, does not. */
class SafeguardsTest extends LoopbackServers {
    private record BusyInMemory(Sum sum, AtomicBoolean isBusy, boolean isChecked) implements State<ByteBuffer> {
        @Override
        public ByteBuffer apply(ByteBuffer command) {
            return sum.apply(command);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            if (isBusy.get() && isChecked) {
                throw new IOException("busy");
            } else if (isBusy.get()) {
                throw new IllegalStateException("busy");
            }
            sum.save(out);
        }

        @Override
        public void load(DataInput in) throws IOException {
            sum.load(in);
        }
    }

    private static FileSum busyOnDisk(AtomicBoolean isBusy) {
        return new FileSum() {
            @Override
            public void checkpoint(Path target) throws IOException {
                super.checkpoint(target);
                if (isBusy.get()) {
                    throw new IOException("busy");
                }
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, true"})
    @Tag("slow")
    void checkpointThatThrowsIsRepeatedWhileTheServerGoesOn(boolean isOnDisk, boolean isChecked) {
        var isBusy = new AtomicBoolean();
        create(1, () -> isOnDisk ? busyOnDisk(isBusy) : new BusyInMemory(new Sum(), isBusy, isChecked));
        var server = servers.get(1L);
        server.propose(bytes(1)).join();

        isBusy.set(true);
        assertThatThrownBy(server.node().makeDurable()::join)
                .hasCauseInstanceOf(StorageException.SaveFailed.class)
                .hasMessageContaining("busy");
        assertThat(server.propose(bytes(1)).join()).isEqualTo(bytes(2));

        isBusy.set(false);
        await().until(server::isSaved);
    }

    /** A process with one server, whose arguments are its address and its directory. */
    private Process startProcess(Class<?> program, String shellCommand) throws IOException {
        return new ProcessBuilder(
                        "sh",
                        "-c",
                        shellCommand + " && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        address(1),
                        directory.resolve("data").toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    private void awaitOutput(String text) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(directory.resolve("output")).content().contains(text));
    }

    private static RaftServer serverOfProcess(String[] args, Supplier<State<ByteBuffer>> states) {
        var builder = RaftServer.builder(CLUSTER, 1, args[0], Path.of(args[1]))
                .serveClients()
                .join(args[0]);
        builder.init(states.get());
        return builder.start(states.get());
    }

    static final class ExitsInApply {
        public static void main(String[] args) {
            var server = serverOfProcess(args, () -> new FileSum() {
                @Override
                public ByteBuffer apply(ByteBuffer command) {
                    System.exit(7);
                    return command;
                }
            });
            Runtime.getRuntime().addShutdownHook(new Thread(server::close));
            var _ = server.propose(bytes(1));
        }
    }

    @Test
    @Tag("slow")
    @DisabledOnOs(OS.WINDOWS)
    void exitInApplyEndsAProcessWhoseShutdownHookClosesTheServer() throws IOException {
        Process process = startProcess(ExitsInApply.class, "true");
        try {
            await().atMost(TIMEOUT).until(() -> !process.isAlive());
            assertThat(process.exitValue()).isEqualTo(7);
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }

    static final class OnDisk {
        public static void main(String[] args) {
            var _ = serverOfProcess(args, FileSum::new);
            System.out.println("the server has started");
        }
    }

    @Test
    @Tag("slow")
    @DisabledOnOs(OS.WINDOWS)
    void idleConnectionsLeaveFileDescriptorsForTheState() throws IOException {
        Process process = startProcess(OnDisk.class, "ulimit -n 512");
        var idle = new ArrayList<Socket>();
        try {
            awaitOutput("the server has started");
            var client = client(CLUSTER, 1);
            client.propose(bytes(1)).join();
            var address = Addresses.parse(address(1)).getFirst();
            while (idle.size() < 600) {
                idle.add(new Socket(address.getHostString(), address.getPort()));
            }
            awaitOutput("too many connections");

            assertThat(client.propose(bytes(1)).join()).isEqualTo(bytes(2));
            assertThat(client(CLUSTER, 1).propose(bytes(1)).join()).isEqualTo(bytes(3));
        } finally {
            process.destroyForcibly().onExit().join();
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1000000, 3000000", "30, 1000000000"})
    @Tag("slow")
    void logIsCompactedAlthoughNoRunReachesTheLimit(long entries, long bytes) {
        builder(CLUSTER, 1).init(new Sum());
        for (int run = 0; run < 4; run++) {
            var server = restart(
                    1,
                    new Sum(),
                    builder -> builder.configureRaft(raft -> raft.withRetainedEntries(1))
                            .configureNode(
                                    node -> node.withPersistEvery(new RaftNodeConfig.PersistEvery(entries, bytes))));
            for (int i = 0; i < 10; i++) {
                server.propose(ByteBuffer.allocate(100_000)).join();
            }
        }

        await().until(() -> servers.get(1L).node().readLog(10, 1).join().isEmpty());
    }
}
