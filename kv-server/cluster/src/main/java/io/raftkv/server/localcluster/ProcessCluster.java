package io.raftkv.server.localcluster;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.common.ShellWords;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.config.Url;
import io.raftkv.server.members.PeerClient;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Starts and stops the servers of a local cluster as processes, and records them in the cluster's file. */
record ProcessCluster(ClusterFile file, ServerLauncher launcher, PrintStream out) {

    static final String DEFAULT_DIRECTORY = "raft-kv.data";

    private static final Duration STOP_TIMEOUT = ProgressDeadline.scale(Duration.ofSeconds(15));
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(15);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);
    private static final Set<String> ROLES = Set.of("leader", "follower");

    /**
     * Checks that the servers can start, and ends a supervisor that is left from their last run.
     *
     * @throws StartRefusedException if some of them are already running, or a port is in use
     */
    void prepare(List<LocalMember> members) {
        requireNoneRuns();
        LocalLayout.requireFreePorts(members, directory());
        endSupervisor();
        file.write(LocalClusterState.stopped(members));
    }

    private void endSupervisor() {
        SupervisorFile.ofRunning(directory())
                .map(SupervisorFile::process)
                .filter(process -> process.pid() != ProcessHandle.current().pid())
                .ifPresent(process -> {
                    if (!process.awaitEnd(Duration.ofSeconds(3))) { // it ends by itself if the cluster was stopped
                        process.kill();
                        process.awaitEnd(STOP_TIMEOUT);
                    }
                });
        SupervisorFile.delete(directory());
    }

    /** Starts all servers, after {@link #prepare}. Returns when their processes are running, before the servers are ready. */
    void start(List<LocalMember> members) {
        var state = LocalClusterState.stopped(members);
        for (var member : members) {
            state = state.with(member, launcher.start(member, members, directory()));
            file.write(state);
            out.println(member.name() + " starts: pid "
                    + state.process(member).orElseThrow().pid() + ", log " + member.logFile(directory()));
        }
    }

    /** Stops all running servers, and returns when their processes have ended. */
    void stop() {
        var state = state();
        // The file is written first, so that other terminals know that the servers are stopped on purpose.
        file.write(LocalClusterState.stopped(state.members()));
        state.processes().values().forEach(LocalProcess::terminate);
        for (var member : state.members()) {
            state.process(member).ifPresent(process -> {
                if (!process.awaitEnd(STOP_TIMEOUT)) {
                    process.kill();
                    out.println(
                            member.name() + " did not stop within " + STOP_TIMEOUT.toSeconds() + " s and was killed");
                }
            });
        }
        endSupervisor();
    }

    /** The same cluster, whose servers get these variables. */
    ProcessCluster withEnvironment(Function<LocalMember, Map<String, String>> environment) {
        return new ProcessCluster(file, new ServerLauncher(launcher.script(), environment, launcher.listener()), out);
    }

    /**
     * Acts on the process of one server, and says what has happened.
     *
     * @param verb {@code kill}, {@code pause}, {@code resume}, {@code restart} or {@code rebuild}
     */
    String control(String verb, String server) {
        String name = targetOf(verb, server).name();
        return switch (verb) {
            case "kill" -> kill(name);
            case "pause" -> pause(name);
            case "resume" -> resume(name);
            case "restart" -> restart(name);
            case "rebuild" -> rebuild(name);
            default -> throw new IllegalArgumentException(verb);
        };
    }

    /** Like {@link #member}. A paused server cannot tell its role, so for {@code resume} a role means the paused one. */
    LocalMember targetOf(String verb, String name) {
        var state = state();
        var paused = state.members().stream()
                .filter(member -> verb.equals("resume") && ROLES.contains(name) && state.isPaused(member))
                .toList();
        return paused.size() == 1 ? paused.getFirst() : member(name);
    }

    /**
     * The server with a name, a number, or the role {@code leader} or {@code follower}.
     *
     * @throws StartRefusedException if there is none
     */
    LocalMember member(String name) {
        if (!ROLES.contains(name)) {
            return state().member(name);
        }
        var statuses = statuses();
        var found = name.equals("leader")
                ? ClusterView.leader(statuses)
                : statuses.entrySet().stream()
                        .filter(entry -> entry.getValue().hasLeader()
                                && !entry.getValue().isLeader())
                        .findFirst();
        return found.orElseThrow(() -> new StartRefusedException(
                        "there is no " + name + " now; wait for an election, or name a server, such as n1"))
                .getKey();
    }

    /** The status of each server that runs and answers. */
    Map<LocalMember, LocalStatus> statuses() {
        var state = state();
        var running = state.members().stream()
                .filter(member -> state.isAlive(member) && !state.isPaused(member))
                .toList();
        if (running.isEmpty()) {
            return Map.of();
        }
        try (var view = ClusterView.forOneQuestion(running)) {
            return view.ask();
        }
    }

    /**
     * Waits until the {@link #statuses} yield a result.
     *
     * @throws StartRefusedException at the {@link #newDeadline deadline}, or if no server runs
     */
    <T> T await(String otherwise, Function<Map<LocalMember, LocalStatus>, Optional<T>> condition) {
        var deadline = newDeadline();
        Duration nextReport = BETWEEN_REPORTS;
        while (state().members().stream().anyMatch(state()::isAlive)) {
            Optional<T> result = condition.apply(statuses());
            if (result.isPresent()) {
                return result.get();
            } else if (deadline.hasPassed()) {
                throw new StartRefusedException(
                        otherwise + " after " + deadline.waited().toSeconds() + " s" + ProgressDeadline.ADVICE);
            } else if (deadline.waited().compareTo(nextReport) > 0) {
                nextReport = deadline.waited().plus(BETWEEN_REPORTS);
                System.err.println("cluster: still waiting, because " + otherwise);
            }
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        }
        throw new StartRefusedException(otherwise + ", because no server runs");
    }

    /** Begins a wait that lasts longer while a server is busy. */
    ProgressDeadline newDeadline() {
        return new ProgressDeadline(
                ProgressDeadline.LIMIT,
                () -> state().processes().values().stream().anyMatch(LocalProcess::isBusy));
    }

    /** Kills a server without a clean stop. */
    private String kill(String name) {
        var member = memberAlone(name);
        var process = requireRunning(member);
        process.kill();
        process.awaitEnd(STOP_TIMEOUT);
        return member.name() + " was killed; start it again with: " + command("restart " + member.name());
    }

    /** Freezes a server. Its connections stay open, but it neither responds nor sends. */
    private String pause(String name) {
        var member = memberAlone(name);
        requireRunning(member).signal(LocalProcess.Signal.STOP);
        return member.name() + " is paused; resume it with: " + command("resume " + member.name());
    }

    /** Resumes a frozen server. */
    private String resume(String name) {
        var member = memberAlone(name);
        requireRunning(member).signal(LocalProcess.Signal.CONT);
        return member.name() + " resumed";
    }

    /** Stops a server if it is running, and starts it again with its data. */
    private String restart(String name) {
        var member = memberAlone(name);
        var process = startAgain(name);
        return member.name() + " starts again: pid " + process.pid() + ", log " + member.logFile(directory());
    }

    /** Replaces a server's member with a new one, which receives its data from the others. */
    private String rebuild(String name) {
        var member = memberAlone(name);
        long id = idOf(member);
        var process = startAgain(name, "--rebuild-from-peers=" + Long.toHexString(id));
        return member.name() + " is being rebuilt from the other servers: pid " + process.pid() + ", log "
                + member.logFile(directory()) + "; its old data is kept in "
                + member.dataDir(directory()).resolve("damaged-*");
    }

    /** Asks the other servers for the member's id, because its own data may be damaged. Their peer ports need no login. */
    private long idOf(LocalMember member) {
        var others = state().members().stream()
                .filter(other -> !other.equals(member))
                .map(other -> Url.parse("peer URL", other.peerUrl()))
                .toList();
        if (others.isEmpty()) {
            throw new StartRefusedException(
                    member.name() + " is the only server, so there is no other copy of its data");
        }
        var peers = new PeerClient(new PeerSecurity.Plaintext());
        // Over slow links, or during an election, no majority confirms a list in time.
        var confirmed = peers.confirmedSurvey(others);
        var answers = confirmed.isEmpty() ? peers.survey(others) : confirmed;
        if (answers.isEmpty()) {
            throw new StartRefusedException(
                    "no other server answers with the id of " + member.name() + "; see " + command("status"));
        }
        return answers.values().stream()
                .flatMap(answer -> answer.getMembersList().stream())
                .filter(listed -> listed.getPeerUrlsList().contains(member.peerUrl()))
                .findFirst()
                .orElseThrow(() -> new StartRefusedException(member.name() + " is not a member of the cluster"))
                .getId();
    }

    private LocalProcess startAgain(String name, String... moreFlags) {
        var state = state();
        var member = state.member(name);
        state.process(member).ifPresent(process -> {
            process.terminate();
            if (!process.awaitEnd(STOP_TIMEOUT)) {
                process.kill();
                process.awaitEnd(STOP_TIMEOUT);
            }
        });
        LocalLayout.requireFreePorts(List.of(member), directory());
        var process = launcher.start(member, state.members(), directory(), moreFlags);
        file.write(state.with(member, process));
        return process;
    }

    /**
     * The current state.
     *
     * @throws StartRefusedException if no cluster was ever started in this directory
     */
    LocalClusterState state() {
        return file.read()
                .orElseThrow(() -> new StartRefusedException(
                        "there is no cluster in " + directory().toAbsolutePath().normalize()
                                + "; start one, or set --data-dir to its directory"));
    }

    Path directory() {
        return file.directory();
    }

    /** The command line that runs a subcommand for this cluster. */
    String command(String subcommand) {
        var flag = directory().equals(Path.of(DEFAULT_DIRECTORY)) ? "" : ShellWords.option("--data-dir", directory());
        return ScriptPath.of("kv-server/bin/cluster") + " " + subcommand + flag;
    }

    /** The server with this name, if it can be controlled separately from the others. */
    private LocalMember memberAlone(String name) {
        var state = state();
        var member = state.member(name);
        if (state.isAlive(member) && state.sharesProcess(member)) {
            throw new StartRefusedException(member.name()
                    + " runs in one process with the other servers (--in-process), so only 'status' and 'stop' work: "
                    + "start the cluster without --in-process to control individual servers");
        }
        return member;
    }

    private void requireNoneRuns() {
        file.read().ifPresent(state -> {
            var running = state.members().stream()
                    .filter(state::isAlive)
                    .map(LocalMember::name)
                    .toList();
            if (!running.isEmpty()) {
                throw new StartRefusedException("the cluster in " + directory() + " is already running ("
                        + String.join(", ", running) + "): stop it with '" + command("stop") + "', or choose another "
                        + "--data-dir and --base-port");
            }
        });
    }

    private LocalProcess requireRunning(LocalMember member) {
        return state().process(member)
                .filter(LocalProcess::isAlive)
                .orElseThrow(() -> new StartRefusedException(
                        member.name() + " is not running; start it with: " + command("restart " + member.name())));
    }
}
