package io.raftkv.raft.service;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.internal.node.StateRunner;
import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.internal.transport.CreationGuard;
import io.raftkv.raft.internal.transport.PeerChannels;
import io.raftkv.raft.internal.transport.PeerState;
import io.raftkv.raft.internal.transport.PeerSurvey;
import io.raftkv.raft.node.RecoverCluster;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.node.Survivor;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.GrpcTransportConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that create the cluster of a {@link RaftServer}. Each looks for running servers first, and leaves a directory that
 * is either complete or refused. {@link RaftServer.Builder} states their contracts.
 *
 * @param known the addresses of the servers that this one was told about
 * @param abandoned see {@link CreationGuard#abandoned}
 */
record ClusterCreation(
        Identity identity,
        String address,
        Path directory,
        Disk disk,
        GrpcTransportConfig network,
        Collection<String> known,
        Set<Long> abandoned) {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCreation.class);

    /** Data that has been read and checked, and the step that makes it that of the new cluster. */
    private record Content(Runnable writing, CreationGuard.@Nullable Source source) {}

    void init(ClientSessions state) {
        MarkerFile.INCOMPLETE.requireAbsent(disk); // an empty cluster must not replace an interrupted restore
        create(() -> new Content(
                () -> write(state, new LogPosition(1, 1), fresh -> fresh.beginAt(state.maxVersion())), null));
    }

    void restore(ClientSessions state, Path file) {
        boolean hadState = exists("state");
        var opened = new ArrayList<StoredStateMachine<?>>();
        try {
            create(() -> {
                var machine = StoredStateMachine.of(disk, state);
                opened.add(machine);
                long term = Backup.load(file, saved -> requireNewClusterId(file, saved), machine);
                // A backup has no index. If its cluster was restored itself, the term shows where the indexes began.
                var start = new SnapshotMetadata(RecoverCluster.startAfter(new LogPosition(term, term)), alone());
                return new Content(() -> RecoverCluster.fromStateMachine(machine, identity, start), null);
            });
        } finally {
            opened.forEach(StoredStateMachine::close);
            if (!hadState
                    && !exists(MarkerFile.INCOMPLETE.name())
                    && Identity.of(disk).isEmpty()) {
                DiskFiles.deleteUnused(directory.resolve("state")); // refused, possibly after the backup was unpacked
            }
        }
    }

    /** Returns the report. */
    List<String> recover(Supplier<ClientSessions> states, List<Path> directories, Set<String> skipped) {
        var report = new ArrayList<String>();
        var survivors = new LinkedHashMap<Survivor, StoredStateMachine<?>>();
        var opened = new ArrayList<StoredStateMachine<?>>();
        try {
            create(() -> {
                for (Path survivor : directories) {
                    Identity owner = ownerOf(survivor, survivors.keySet());
                    var old = NioDisk.open(survivor);
                    var machine = StoredStateMachine.of(old, states.get());
                    opened.add(machine);
                    PoisonEntries.requireNotApplied(
                            skipped,
                            owner.serverId(),
                            machine.appliedIndex(),
                            StateRunner.of(machine).skipped());
                    StateRunner.of(machine).skip(skipped);
                    survivors.put(Survivor.open(old, owner, machine), machine);
                }
                return bestOf(survivors, states, report);
            });
        } finally {
            opened.forEach(StoredStateMachine::close);
            survivors.keySet().forEach(Survivor::close);
        }
        report.forEach(line -> LOG.warn("recovery: {}", line));
        return List.copyOf(report);
    }

    private Content bestOf(
            Map<Survivor, StoredStateMachine<?>> survivors, Supplier<ClientSessions> states, List<String> report) {
        var all = List.copyOf(survivors.keySet());
        var nonces = RecoverCluster.requireOneBootstrap(all);
        Survivor best = RecoverCluster.best(all);
        LogPosition last = best.lastEntry();
        best.applyAll(index -> {});
        report.add(
                "the data is that of " + best.identity() + ", up to entry " + last.index() + " of term " + last.term());
        best.roleWarning().ifPresent(report::add);
        var servers = all.stream().map(each -> each.identity().serverId()).collect(Collectors.toSet());
        StoredStateMachine<?> machine = Objects.requireNonNull(survivors.get(best));
        StateRunner.of(machine).skipped().forEach(entry -> report.add("log entry " + entry + " was skipped"));
        var state = (ClientSessions) machine.state();
        LogPosition position = RecoverCluster.startAfter(last);
        return new Content(
                state.partOnDisk().isEmpty()
                        ? () -> write(state, position, fresh -> fresh.continueFrom(StateRunner.of(machine)))
                        : () -> copy(best, states.get()),
                new CreationGuard.Source(best.identity().clusterId(), nonces, servers, best.configuration(), last));
    }

    private void write(ClientSessions state, LogPosition position, Consumer<StateRunner<?>> setVersion) {
        var machine = StoredStateMachine.of(disk, state);
        try {
            setVersion.accept(StateRunner.of(machine));
            RecoverCluster.fromStateMachine(machine, identity, new SnapshotMetadata(position, alone()));
        } finally {
            machine.close();
        }
    }

    /** A state on disk is bound to the survivor's directory, so a new one receives its checkpoint. */
    private void copy(Survivor survivor, ClientSessions empty) {
        var machine = StoredStateMachine.of(disk, empty);
        try {
            RecoverCluster.run(
                    List.of(survivor), alone(), List.of(new RecoverCluster.NewServer(disk, identity, machine)));
        } finally {
            machine.close();
        }
    }

    private Configuration alone() {
        return Configuration.of(new TreeMap<>(Map.of(identity.serverId(), address)));
    }

    private Identity ownerOf(Path survivor, Collection<Survivor> others) {
        Identity owner = Optional.of(survivor)
                .filter(Files::isDirectory)
                .flatMap(existing -> Identity.of(NioDisk.open(existing)))
                .orElseThrow(() -> new IllegalArgumentException(survivor + " is not the data directory of a server"));
        requireNewClusterId(survivor, owner.clusterId());
        for (Survivor other : others) {
            if (other.identity().clusterId() != owner.clusterId()) {
                throw new IllegalArgumentException(
                        survivor + " belongs to " + owner + ", and another survivor to " + other.identity());
            }
        }
        return owner;
    }

    /** Clients know a cluster only by its id. */
    private void requireNewClusterId(Path source, long clusterId) {
        if (clusterId == identity.clusterId()) {
            throw new IllegalArgumentException(source + " belongs to cluster " + Long.toHexString(clusterId)
                    + "; give the new cluster another id, so that no client takes the former servers for it");
        }
    }

    private void create(Supplier<Content> reading) {
        if (Identity.of(disk).isPresent() || exists("state/state") || exists("state/CURRENT")) {
            MarkerFile.INCOMPLETE.requireAbsent(disk);
            throw new StorageException(
                    "data directory " + disk.describe() + " has data, and a cluster is created only once;"
                            + " start the server, or choose an empty directory");
        }
        boolean wasInterrupted = exists(MarkerFile.INCOMPLETE.name());
        MarkerFile.INCOMPLETE.set(disk);
        Content content;
        try {
            content = reading.get();
            requireNoOtherCluster(content.source());
        } catch (RuntimeException refused) {
            if (!wasInterrupted) {
                MarkerFile.INCOMPLETE.clear(disk); // nothing was written, so the server may still join a cluster
            }
            throw refused;
        }
        content.writing().run();
    }

    private boolean exists(String file) {
        try {
            return disk.exists(file);
        } catch (IOException e) {
            throw new StorageException(
                    "data directory " + disk.describe() + " cannot be read: " + FileTrouble.reason(e), e);
        }
    }

    private void requireNoOtherCluster(CreationGuard.@Nullable Source source) {
        var addresses = new LinkedHashSet<>(known);
        if (source != null) {
            addresses.addAll(source.configuration().addresses().values());
        }
        addresses.remove(address);
        var own = PeerState.creating(address, identity.clusterId(), identity.serverId());
        try (var survey = new PeerSurvey(
                new PeerChannels(network.security()), own, network.maxBackoff().multipliedBy(2))) {
            network.listenAddresses().forEach(survey::listen);
            List<PeerState> running = survey.run(addresses);
            var refusal =
                    new CreationGuard(identity.clusterId(), Set.of(), source, abandoned).check(running, LOG::warn);
            if (refusal.isPresent()) {
                throw new StorageException("no cluster is created in data directory " + disk.describe() + ": "
                        + refusal.get().message("abandonCluster(0x%sL)"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while looking for running servers; no cluster was created", e);
        }
    }
}
