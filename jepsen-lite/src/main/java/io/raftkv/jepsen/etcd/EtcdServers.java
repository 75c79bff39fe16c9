package io.raftkv.jepsen.etcd;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.MemberStatus;
import io.raftkv.common.ProgressDeadline;
import io.raftkv.jepsen.net.ProcessNetwork;
import io.raftkv.jepsen.os.ClockControl;
import io.raftkv.jepsen.os.Launch;
import io.raftkv.jepsen.os.LogFile;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.StoredFiles;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.Program;
import io.raftkv.jepsen.process.internal.ServerTraces;
import io.raftkv.jepsen.real.ProcessTable;
import io.raftkv.jepsen.real.ServerProcesses;
import io.raftkv.server.config.MemberFlags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one cluster as processes: starts and stops them, and asks them for their state. The nemesis and the
 * supervisor use it one after the other; any thread may call {@link #incarnation}.
 */
public final class EtcdServers implements ServerProcesses, AutoCloseable {

    private static final int REFUSED_TO_START = 2;
    private static final int REMOVED = 4;
    private static final Duration STATUS_TIMEOUT = ProgressDeadline.scale(Duration.ofSeconds(1));

    /** Long enough for an election, even on a busy machine. */
    static final Duration CHANGE_TIMEOUT = ProgressDeadline.scale(Duration.ofSeconds(5));

    private final ProcessOptions options;
    private final ProcessNetwork network;
    private final ClockControl clocks;
    private final Map<Long, ServerLocation> places;
    private final List<ServerLocation> initialMembers;
    private final ProcessTable table = new ProcessTable(this::crashOf);
    private final Map<Long, Integer> incarnations = new ConcurrentHashMap<>();

    /** For each server that was paused and not killed since, what {@link TestedProcess#resumeIfTesterDies} has started. */
    private final Map<Long, TestedProcess> resumers = new HashMap<>();

    /** Members and future members, which are restarted when everything is healed. */
    private final TreeSet<Long> wanted = new TreeSet<>();

    /** Servers whose files were damaged since they last ran well. */
    private final TreeSet<Long> damaged = new TreeSet<>();

    /** Damaged servers that have noticed the damage and refused to start. */
    private final TreeSet<Long> refusing = new TreeSet<>();

    /** Damaged servers that are being rebuilt, with the ids of the members that they were. */
    private final Map<Long, Long> rebuilding = new TreeMap<>();

    /** Servers that were added after the cluster was formed, for the first time or again. */
    private final TreeSet<Long> joiningMembers = new TreeSet<>();

    /**
     * Servers that the cluster was asked to remove. They end by themselves once it has done so, whatever it answered.
     */
    private final TreeSet<Long> leaving = new TreeSet<>();

    private final KvClient asker;
    private final KvClient operator;
    private boolean hasAnyAnswered;
    private String lastError = "";

    EtcdServers(
            ProcessOptions options,
            ProcessNetwork network,
            ClockControl clocks,
            List<ServerLocation> all,
            int initialMembers,
            @Nullable String rootPassword) {
        this.options = options;
        this.network = network;
        this.clocks = clocks;
        this.places = new TreeMap<>();
        all.forEach(place -> places.put(place.id(), place));
        this.initialMembers = all.subList(0, initialMembers);
        this.initialMembers.forEach(place -> wanted.add(place.id()));
        var anonymous = KvClientConfig.of(
                all.stream().map(place -> endpoint(network, place)).toList());
        var config = rootPassword == null ? anonymous : anonymous.credentials("root", rootPassword);
        this.asker = new KvClient(config.requestTimeout(STATUS_TIMEOUT));
        this.operator = new KvClient(config.requestTimeout(CHANGE_TIMEOUT));
    }

    private static Endpoint endpoint(ProcessNetwork network, ServerLocation place) {
        var address = network.testerAddress(place);
        return new Endpoint(address.getHostString(), address.getPort());
    }

    /** The program that the servers run. */
    public Program program() {
        return options.program();
    }

    /** Whether the tester has started the servers and may stop them. */
    boolean areOurs() {
        return !(options.program() instanceof Program.Running);
    }

    /**
     * Checks that the store is empty, as workloads expect. This also protects data that someone needs.
     *
     * @throws HarnessException if the store contains anything or ever did
     */
    void requireEmptyStore() {
        long revision = statuses().values().stream()
                .mapToLong(status -> status.header().revision())
                .max()
                .orElse(0);
        if (revision > 1) {
            throw new HarnessException("the store is not new: its revision is " + revision
                    + ". A test writes arbitrary data and needs a store that never had a key");
        }
    }

    /** Starts all servers that form the cluster. */
    void startInitialMembers() {
        initialMembers.forEach(place -> start(place, initialFlags(initialMembers, "new")));
    }

    @Override
    public List<Long> ids() {
        return List.copyOf(wanted);
    }

    @Override
    public List<Long> leaders() {
        return statuses().entrySet().stream()
                .filter(entry -> entry.getValue().isLeader())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The place of a server that {@linkplain #exists exists}. */
    @Override
    public ServerLocation place(long id) {
        return Objects.requireNonNull(places.get(id));
    }

    boolean exists(long id) {
        return places.containsKey(id);
    }

    /** Whether the process exists, even if it is paused. */
    boolean isRunning(long id) {
        return !areOurs() || table.isRunning(id);
    }

    @Override
    public ProcessTable table() {
        return table;
    }

    /** The number of starts of a server, by which a client notices a restart. */
    int incarnation(long id) {
        return incarnations.getOrDefault(id, 0);
    }

    /** Starts a server that does not run, with its own data or, if it has refused that, rebuilt from its peers. */
    @Override
    public void restart(long id) {
        if (!wanted.contains(id) || isRunning(id)) {
            return;
        }
        if (refusing.contains(id)) {
            rebuild(id);
        } else if (joiningMembers.contains(id)) {
            startAsJoiningMember(id); // it may have been killed before it had anything that it could remember
        } else {
            start(place(id), initialFlags(initialMembers, "new"));
        }
    }

    /** The member id of a server when its data was damaged. With it, an interrupted rebuild can be repeated. */
    private void rebuild(long id) {
        try {
            if (!rebuilding.containsKey(id)) {
                memberId(id).ifPresent(memberId -> rebuilding.put(id, memberId));
            }
        } catch (KvException noQuorum) {
            // The server is started later, when its peers can tell it its member id.
        }
        Long damagedMember = rebuilding.get(id);
        if (damagedMember != null) {
            start(
                    place(id),
                    List.of("--rebuild-from-peers=" + Long.toHexString(damagedMember), initialCluster(initialMembers)));
        }
    }

    /** The id by which the cluster knows a server, if it does. */
    public Optional<Long> memberId(long id) {
        String url = network.peerUrl(place(id));
        return operator.memberList().members().stream()
                .filter(member -> member.peerUrls().contains(url))
                .map(Member::id)
                .findFirst();
    }

    /**
     * Flips a bit in a file of a stopped server, if all others run and are undamaged, because no cluster survives the
     * loss of a majority's data.
     */
    boolean damage(long id, String path) {
        boolean isAffordable = damaged.isEmpty()
                && !isRunning(id)
                && wanted.stream().allMatch(other -> other == id || isRunning(other));
        return isAffordable
                && new StoredFiles(place(id).raftData())
                        .last(path)
                        .filter(file -> StoredFiles.damage(
                                        file, StoredFiles.Damage.BIT_FLIP, ThreadLocalRandom.current())
                                .isPresent())
                        .isPresent()
                && damaged.add(id);
    }

    /** Starts a server without data that was added to the cluster. */
    void startJoiningMember(long id) {
        wanted.add(id);
        leaving.remove(id);
        joiningMembers.add(id);
        TempDirectory.delete(place(id).data());
        startAsJoiningMember(id);
    }

    private void startAsJoiningMember(long id) {
        var members = wanted.stream().map(this::place).toList();
        start(place(id), initialFlags(members, "existing"));
    }

    /** Must be called before the cluster is asked to remove a server. */
    void expectRemoval(long id) {
        leaving.add(id);
    }

    /** Whether a server is a member or about to become one. */
    boolean isWanted(long id) {
        return wanted.contains(id);
    }

    /** Stops a server that was removed from the cluster, unless it has stopped itself, and deletes its data. */
    void retire(long id) {
        wanted.remove(id);
        kill(id);
        TempDirectory.delete(place(id).data());
    }

    private List<String> initialFlags(List<ServerLocation> members, String state) {
        return List.of(initialCluster(members), "--initial-cluster-state=" + state);
    }

    private String initialCluster(List<ServerLocation> members) {
        return MemberFlags.initialCluster(members.stream(), ServerLocation::name, network::peerUrl);
    }

    private void start(ServerLocation place, List<String> membership) {
        var command = new ArrayList<String>();
        var jvmFlags = new ArrayList<>(network.jvmFlags(place));
        jvmFlags.add(nativeDirectoryOf(place));
        command.addAll(options.program().command(jvmFlags));
        String host = "http://" + network.host(place) + ":";
        command.addAll(MemberFlags.of(place.name(), place.data(), host + place.clientPort(), host + place.peerPort()));
        command.addAll(MemberFlags.advertising(host + place.clientPort(), network.peerUrl(place)));
        command.addAll(membership);
        if (options.logs() != null && options.program() instanceof Program.RaftKv) {
            command.add("--trace-file=" + ServerTraces.of(place.log().resolveSibling(""), place.name()));
        }
        place.createDirectory();
        incarnations.merge(place.id(), 1, Integer::sum);
        var launch = network.at(place, Launch.of(command, clocks.environment(place)));
        // Only our own server ends by itself when the tester's process group is killed.
        boolean endsWithTester = options.program() instanceof Program.RaftKv;
        table.start(
                place.id(), () -> TestedProcess.start(endsWithTester ? launch.inOwnSession() : launch, place.log()));
        clocks.started(place);
    }

    /** The flag with which all servers of a run share one unpacked copy of RocksDB's library. That saves a quarter of a start. */
    public static String nativeDirectoryOf(ServerLocation place) {
        return "-Draftkv.native-dir=" + place.directory().resolveSibling("native");
    }

    /** Kills a server and returns whether it was running. */
    @Override
    public boolean kill(long id) {
        boolean wasRunning = table.kill(id);
        Optional.ofNullable(resumers.remove(id)).ifPresent(TestedProcess::kill);
        return wasRunning;
    }

    @Override
    public boolean pause(long id) {
        return table.pause(
                id,
                () -> table.processesOf(id)
                        .forEach(process -> resumers.computeIfAbsent(id, none -> process.resumeIfTesterDies())));
    }

    @Override
    public void resume(long id) {
        table.resume(id, () -> {});
    }

    private Optional<String> crashOf(long id, int exitCode) {
        Optional.ofNullable(resumers.remove(id)).ifPresent(TestedProcess::kill);
        if (damaged.contains(id) && exitCode == REFUSED_TO_START) {
            refusing.add(id);
        } else if (hasNotJoined(id) && exitCode == REFUSED_TO_START) {
            // No peer could tell the server its member id, so it must be started again.
        } else if (leaving.contains(id) && exitCode == REMOVED) {
            wanted.remove(id);
        } else if (wanted.contains(id)) {
            return Optional.of("S" + id + " ended by itself with exit status " + exitCode + outputOf(place(id)));
        }
        return Optional.empty();
    }

    /** Whether a server was added to the cluster but does not know its identity yet. */
    private boolean hasNotJoined(long id) {
        return joiningMembers.contains(id) && !place(id).knowsWhoItIs();
    }

    /** Whether a server has damaged data that has not been replaced. */
    boolean hasDamage() {
        return !damaged.isEmpty();
    }

    /** A program that refuses its flags names the cause first, and then prints its usage. */
    private String outputOf(ServerLocation place) {
        var lines = LogFile.linesOf(place.log());
        return (hasAnyAnswered || lines.size() == 1 ? "" : "; its first output: " + lines.getFirst())
                + "; its last output: " + lines.getLast();
    }

    /** The status of each server that answers. */
    Map<Long, MemberStatus> statuses() {
        var statuses = new TreeMap<Long, MemberStatus>();
        for (long id : areOurs() ? table.active() : ids()) {
            try {
                statuses.put(id, asker.status(endpoint(network, place(id))));
                hasAnyAnswered = true;
                // The server has new data, or has accepted its own because the damage was in a redundant copy.
                damaged.remove(id);
                refusing.remove(id);
                rebuilding.remove(id);
            } catch (KvException noAnswer) {
                // The server is starting, busy, or cut off from its clients.
                lastError = "S" + id + ": " + noAnswer.getMessage();
            }
        }
        return statuses;
    }

    /** Why a request of {@link #statuses} last failed. */
    String lastError() {
        return lastError;
    }

    /** A client for changes of the cluster. It waits until there is a leader, but no longer than an election takes. */
    KvClient operator() {
        return operator;
    }

    public Endpoint endpoint(long id) {
        return endpoint(network, place(id));
    }

    @Override
    public void close() {
        asker.close();
        operator.close();
        table.close();
        resumers.values().forEach(TestedProcess::kill);
    }
}
