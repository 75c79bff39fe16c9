import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;

/**
 * Registers with snapshots on Apache Ratis 2. Reads go through the log. Arguments: name, directory, HTTP port, and name=address of all
 * servers.
 */
public final class RatisRegisters extends BaseStateMachine {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));
    private static final ClientId CLIENT = ClientId.randomId();
    private static final AtomicLong CALLS = new AtomicLong();
    private static final long TIMEOUT_MILLIS = 3000;

    private final Registers registers = new Registers();
    private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
    private RaftStorage storage;

    @Override
    public synchronized void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        this.storage = storage;
        snapshots.init(storage);
        reinitialize();
    }

    /** Ratis pauses a state machine while it installs a snapshot, and demands that the life cycle shows it. */
    @Override
    public synchronized void pause() {
        if (getLifeCycle().compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    @Override
    public synchronized void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(
                () -> {
                    var latest = findLatestSnapshot();
                    if (latest != null) {
                        registers.load(latest.getFile().getPath().toFile());
                        setLastAppliedTermIndex(latest.getTermIndex());
                    }
                },
                IOException.class);
    }

    /** Returns null if there is none. Only a new storage looks at the directory. */
    private SingleFileSnapshotInfo findLatestSnapshot() throws IOException {
        var directory = new SimpleStateMachineStorage();
        directory.init(storage);
        var latest = directory.getLatestSnapshot();
        return latest == null ? null : snapshots.updateLatestSnapshot(latest);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public synchronized long takeSnapshot() throws IOException {
        TermIndex applied = getLastAppliedTermIndex();
        registers.save(snapshots.getSnapshotFile(applied.getTerm(), applied.getIndex()));
        findLatestSnapshot();
        return applied.getIndex();
    }

    @Override
    public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        var entry = transaction.getLogEntry();
        var answer = Message.valueOf(registers.execute(entry.getStateMachineLogEntry().getLogData().toStringUtf8()));
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(answer);
    }

    private static String answer(RaftServer server, String command) throws Exception {
        long call = CALLS.incrementAndGet();
        if (command.equals("snapshot")) {
            return outcome(server.snapshotManagement(
                    SnapshotManagementRequest.newCreate(CLIENT, server.getId(), GROUP, call, TIMEOUT_MILLIS)));
        } else if (!server.getDivision(GROUP).getInfo().isLeaderReady()) {
            return Registers.NOT_LEADER;
        } else if (command.equals("leader")) {
            return Registers.DONE;
        } else if (command.startsWith("transfer ")) {
            var successor = RaftPeerId.valueOf(command.split(" ")[1]);
            return outcome(server.transferLeadership(
                    new TransferLeadershipRequest(CLIENT, server.getId(), GROUP, call, successor, TIMEOUT_MILLIS)));
        }
        var request = RaftClientRequest.newBuilder()
                .setClientId(CLIENT)
                .setServerId(server.getId())
                .setGroupId(GROUP)
                .setCallId(call)
                .setMessage(Message.valueOf(command))
                .setType(RaftClientRequest.writeRequestType());
        RaftClientReply reply = server.submitClientRequestAsync(request.build()).get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        return reply.isSuccess() ? reply.getMessage().getContent().toStringUtf8() : outcome(reply);
    }

    private static String outcome(RaftClientReply reply) {
        return reply.isSuccess() ? Registers.DONE : "500 " + reply.getException();
    }

    private static RaftProperties settings(File directory) {
        var settings = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(settings, List.of(directory));
        settings.set(RaftServerConfigKeys.Rpc.TIMEOUT_MIN_KEY, "500ms");
        settings.set(RaftServerConfigKeys.Rpc.TIMEOUT_MAX_KEY, "1s");
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(settings, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(settings, 200);
        RaftServerConfigKeys.Snapshot.setCreationGap(settings, 1);
        // Only whole segments are purged.
        settings.set(RaftServerConfigKeys.Log.SEGMENT_SIZE_MAX_KEY, "16KB");
        RaftServerConfigKeys.Log.setPurgeGap(settings, 100);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(settings, true);
        return settings;
    }

    public static void main(String[] arguments) throws IOException {
        Registers.exitIfThisThreadFails();
        RaftProperties settings = settings(new File(arguments[1]));
        var peers = new ArrayList<RaftPeer>();
        for (String peer : arguments[3].split(",")) {
            String[] parts = peer.split("[=:]");
            peers.add(RaftPeer.newBuilder().setId(parts[0]).setAddress(parts[1] + ":" + parts[2]).build());
            if (parts[0].equals(arguments[0])) {
                GrpcConfigKeys.Server.setPort(settings, Integer.parseInt(parts[2]));
            }
        }
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(arguments[0]))
                .setGroup(RaftGroup.valueOf(GROUP, peers))
                .setStateMachine(new RatisRegisters())
                .setProperties(settings)
                .build();
        server.start();
        Registers.serve(arguments[2], command -> answer(server, command));
    }
}
