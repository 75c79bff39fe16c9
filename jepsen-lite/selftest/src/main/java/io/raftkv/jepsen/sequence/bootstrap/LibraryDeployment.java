package io.raftkv.jepsen.sequence.bootstrap;

import io.raftkv.jepsen.sequence.bootstrap.Deployment.Ack;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.service.RaftServer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A service on {@link RaftServer}, whose state is a list of numbers. */
final class LibraryDeployment implements Deployment {

    private static String address(Machine machine) {
        return machine.peerAddress;
    }

    private static RaftServer.Builder builder(Machine machine) {
        var builder = RaftServer.builder(machine.clusterId, machine.serverId, address(machine), machine.directory)
                .serveClients()
                .configureRaft(raft -> raft.withTimers(Duration.ofSeconds(1), Duration.ofMillis(200)));
        for (long cluster : machine.abandoned) {
            builder.abandonCluster(cluster);
        }
        return builder.join(
                machine.listed.stream().map(LibraryDeployment::address).toArray(String[]::new));
    }

    @Override
    public Server start(Machine machine) {
        return new Running(machine.clusterId, builder(machine).start(new Numbers()));
    }

    @Override
    public void init(Machine machine) {
        builder(machine).init(new Numbers());
    }

    @Override
    public void restore(Machine machine, List<Machine> members, Path backup, @Nullable Instant time) {
        builder(machine).initFromBackup(new Numbers(), backup);
    }

    @Override
    public void recover(Machine machine) {
        builder(machine).initFromSurvivors(Numbers::new, machine.survivors.toArray(Path[]::new));
    }

    private record Running(long clusterId, RaftServer server) implements Server {
        @Override
        public Ack write(int value) throws Exception {
            ByteBuffer all =
                    await(server.propose(ByteBuffer.allocate(Integer.BYTES).putInt(0, value)));
            var writes = new HashSet<Integer>();
            while (all.hasRemaining()) {
                writes.add(all.getInt());
            }
            return new Ack(clusterId, writes.size(), writes);
        }

        private static <T> T await(CompletableFuture<T> answer) throws Exception {
            return answer.get(3, TimeUnit.SECONDS);
        }

        @Override
        public Map<String, Long> members() {
            var members = new TreeMap<String, Long>();
            server.node()
                    .status()
                    .configuration()
                    .addresses()
                    .forEach((id, address) -> members.put(address.substring(0, address.indexOf(':')), id));
            return members;
        }

        @Override
        public void backup(Path file) throws Exception {
            await(server.backup(file));
        }

        @Override
        public void add(Machine machine) {
            machine.clusterId = clusterId;
        }

        @Override
        public void remove(long member) throws Exception {
            await(server.node().changeMembers(MembershipChange.of(new MembershipChange.Step.Remove(member))));
        }

        @Override
        public Optional<Set<Integer>> watch(long fromRevision) {
            return Optional.empty();
        }

        @Override
        public boolean hasEnded() {
            return server.node().failure().toCompletableFuture().isDone();
        }

        @Override
        public void stop() {
            server.close();
        }
    }

    /** Appends each command, and answers with all of them. */
    private static final class Numbers implements InMemoryStateMachine.State<ByteBuffer> {
        private byte[] all = new byte[0];

        @Override
        public ByteBuffer apply(ByteBuffer command) {
            all = ByteBuffer.allocate(all.length + command.remaining())
                    .put(all)
                    .put(command)
                    .array();
            return ByteBuffer.wrap(all);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeInt(all.length);
            out.write(all);
        }

        @Override
        public void load(DataInput in) throws IOException {
            all = new byte[in.readInt()];
            in.readFully(all);
        }
    }
}
