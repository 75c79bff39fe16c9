package io.raftkv.jepsen.sequence.bootstrap;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.MemberAddRequest;
import io.raftkv.client.proto.etcdserverpb.MemberListRequest;
import io.raftkv.client.proto.etcdserverpb.MemberRemoveRequest;
import io.raftkv.client.proto.etcdserverpb.SnapshotRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.jepsen.sequence.CommandResult;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.bootstrap.Deployment.Ack;
import io.raftkv.raft.internal.transport.PeerChannels;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.KvServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code kv-server} and {@code kvutl}, used through their command lines and etcd's API. */
final class ServerDeployment implements Deployment {
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private static String peerUrl(Machine machine) {
        return "http://" + machine.peerAddress;
    }

    private static List<String> memberFlags(Machine machine, List<Machine> members) {
        return new ArrayList<>(List.of(
                "--name=" + machine,
                "--data-dir=" + machine.directory,
                "--initial-advertise-peer-urls=" + peerUrl(machine),
                "--initial-cluster="
                        + members.stream()
                                .map(each -> each + "=" + peerUrl(each))
                                .collect(Collectors.joining(","))));
    }

    private static void addAbandoned(Machine machine, List<String> flags) {
        if (!machine.abandoned.isEmpty()) {
            flags.add("--abandon-cluster="
                    + machine.abandoned.stream().map(Long::toHexString).collect(Collectors.joining(",")));
        }
    }

    @Override
    public Server start(Machine machine) {
        var flags = memberFlags(machine, machine.listed);
        flags.add("--listen-peer-urls=" + peerUrl(machine));
        flags.add("--listen-client-urls=http://" + machine.host + ":" + machine.clientPort);
        flags.add("--initial-cluster-state="
                + (machine.mode == Machine.Mode.BOOTSTRAP
                        ? "new"
                        : machine.mode.name().toLowerCase(Locale.ROOT)));
        flags.addAll(List.of(
                "--heartbeat-interval=200",
                "--rebuild-delay=1s",
                "--enable-grpc-gateway=false",
                "--force-new-cluster=" + machine.isForced));
        if (machine.rebuildOf != 0 || machine.mode == Machine.Mode.AUTO) {
            flags.add(
                    "--rebuild-from-peers=" + (machine.rebuildOf == 0 ? "auto" : Long.toHexString(machine.rebuildOf)));
        }
        addAbandoned(machine, flags);
        var server = KvCluster.startServer(flags);
        return new Running(
                server,
                PeerChannels.open(
                        new InetSocketAddress(machine.host, machine.clientPort), new PeerSecurity.Plaintext()));
    }

    @Override
    public void init(Machine machine) {
        kvutl(List.of("init", peerUrl(machine), "--timeout-seconds=6"));
    }

    @Override
    public void restore(Machine machine, List<Machine> members, Path backup, @Nullable Instant time) {
        var words = memberFlags(machine, members);
        words.addAll(0, List.of("snapshot", "restore", backup.toString()));
        kvutl(words);
    }

    @Override
    public void recover(Machine machine) {
        var words = memberFlags(machine, List.of(machine));
        words.addFirst("recover");
        machine.survivors.forEach(survivor -> words.add(survivor.toString()));
        addAbandoned(machine, words);
        kvutl(words);
    }

    private static void kvutl(List<String> words) {
        var result = CommandResult.kvutl(words);
        if (result.status() != 0) {
            throw new IllegalStateException(result.err().strip());
        }
    }

    private record Running(KvServer server, ManagedChannel channel) implements Server {
        @Override
        public Ack write(int value) {
            var request = TxnRequest.newBuilder();
            request.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8(Integer.toString(value)));
            request.addSuccessBuilder().getRequestRangeBuilder().setKey(ALL).setRangeEnd(ALL);
            var answer = KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(3, TimeUnit.SECONDS)
                    .txn(request.build());
            return new Ack(
                    answer.getHeader().getClusterId(),
                    answer.getHeader().getRevision(),
                    answer.getResponses(1).getResponseRange().getKvsList().stream()
                            .map(each -> Integer.valueOf(each.getKey().toStringUtf8()))
                            .collect(Collectors.toSet()));
        }

        private ClusterGrpc.ClusterBlockingStub cluster() {
            return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(3, TimeUnit.SECONDS);
        }

        @Override
        public Map<String, Long> members() {
            var members = new TreeMap<String, Long>();
            cluster()
                    .memberList(MemberListRequest.getDefaultInstance())
                    .getMembersList()
                    .forEach(member ->
                            members.put(URI.create(member.getPeerURLs(0)).getHost(), member.getID()));
            return members;
        }

        @Override
        public void backup(Path file) throws IOException {
            var parts = MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(3, TimeUnit.SECONDS)
                    .snapshot(SnapshotRequest.getDefaultInstance());
            try (var output = Files.newOutputStream(file)) {
                while (parts.hasNext()) {
                    parts.next().getBlob().writeTo(output);
                }
            }
        }

        @Override
        public void add(Machine machine) {
            if (machine.mode == Machine.Mode.EXISTING) {
                cluster()
                        .memberAdd(MemberAddRequest.newBuilder()
                                .addPeerURLs(peerUrl(machine))
                                .build());
            }
        }

        @Override
        public void remove(long member) {
            cluster()
                    .memberRemove(MemberRemoveRequest.newBuilder().setID(member).build());
        }

        @Override
        public Optional<Set<Integer>> watch(long fromRevision) {
            var request = WatchRequest.newBuilder();
            request.getCreateRequestBuilder().setKey(ALL).setRangeEnd(ALL).setStartRevision(fromRevision);
            var call = ClientCalls.blockingBidiStreamingCall(
                    channel, WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS));
            var seen = new HashSet<Integer>();
            try {
                call.write(request.build());
                for (var answer = call.read(); answer != null && !answer.getCanceled(); answer = call.read()) {
                    answer.getEventsList()
                            .forEach(event -> seen.add(
                                    Integer.valueOf(event.getKv().getKey().toStringUtf8())));
                }
            } catch (StatusException ended) {
                return ended.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED
                        ? Optional.of(seen)
                        : Optional.empty();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
            return Optional.empty();
        }

        @Override
        public boolean hasEnded() {
            return server.failure().toCompletableFuture().isDone()
                    || server.removal().toCompletableFuture().isDone();
        }

        @Override
        public void stop() {
            channel.shutdownNow();
            server.close();
        }
    }
}
