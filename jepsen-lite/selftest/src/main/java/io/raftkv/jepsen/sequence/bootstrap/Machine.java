package io.raftkv.jepsen.sequence.bootstrap;

import io.raftkv.jepsen.sequence.SequenceRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A machine with one server: its disk, its configuration, and what the checks know about them. Numbered from 1. */
final class Machine {
    /** What the configuration tells a server without data. */
    enum Mode {
        /** {@code new}. */
        BOOTSTRAP,
        /** {@code auto}, with automatic rebuilds. */
        AUTO,
        EXISTING,
        /** The configuration that is right for every start. */
        JOIN
    }

    final int number;
    final String host;
    final String peerAddress;
    final int clientPort;
    final Path directory;

    // The configuration. Nothing is removed from it unless a step says so.
    Mode mode = Mode.JOIN;
    List<Machine> listed = List.of();
    boolean isForced;
    long rebuildOf;
    final Set<Long> abandoned = new TreeSet<>();
    long clusterId = 1;
    long serverId;
    List<Path> survivors = List.of();
    Set<Integer> writesOfSurvivors = Set.of();

    /** The last acknowledgement from this disk; null if there was none. */
    volatile Deployment.@Nullable Ack lastAck;

    /** Whether the disk was wiped, and is not known to have got data since. */
    volatile boolean isBlank = true;

    /** The steps through which this disk may still become a new cluster. */
    final List<Histories.Creation> creations = new CopyOnWriteArrayList<>();

    /** Null unless the server has started and still runs. */
    volatile Deployment.@Nullable Server server;

    volatile String lastRefusal = "";

    /** Starts the server, and is its client. Null after a stop. */
    @Nullable
    Thread process;

    Machine(int number, SequenceRun run) {
        this.number = number;
        this.host = "127.79.0." + number; // not behind proxies, which accept connections for a server that is down
        this.peerAddress = host + ":" + run.network().peerPort();
        this.clientPort = run.network().clientPort();
        this.directory = run.newPath("n" + number);
        this.serverId = number;
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** The server; throws an {@link IllegalStateException} if it does not run. */
    Deployment.Server running() {
        return Optional.ofNullable(server).orElseThrow(() -> new IllegalStateException(this + " does not run"));
    }

    Set<Integer> writes() {
        var ack = lastAck;
        return ack == null ? Set.of() : ack.writes();
    }

    @Override
    public String toString() {
        return "n" + number;
    }
}
