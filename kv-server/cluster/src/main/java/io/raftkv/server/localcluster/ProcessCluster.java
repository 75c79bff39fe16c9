package io.raftkv.server.localcluster;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.common.ShellWords;
import io.raftkv.server.config.StartRefusedException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts and stops the servers of a local cluster as processes, and records them in the cluster's file. */
record ProcessCluster(ClusterFile file, ServerLauncher launcher, PrintStream out) {

    static final String DEFAULT_DIRECTORY = "raft-kv.data";

    private static final Duration STOP_TIMEOUT = ProgressDeadline.scale(Duration.ofSeconds(15));
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(15);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

    /** Begins with the clause that tells how to rebuild this member, and not another one. */
    private static final Pattern ADVICE_TO_REBUILD =
            Pattern.compile("(; |\\. )(?:(?!; |\\. ).)*(--rebuild-from-peers|replace-member\\.md|Check --data-dir)");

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
                    var _ = process.awaitEndOrKill(
                            Duration.ofSeconds(3)); // it ends by itself if the cluster was stopped
                });
        SupervisorFile.delete(directory());
    }

    /** Starts all servers, after {@link #prepare}. Returns when their processes are running, before the servers are ready. */
    void start(List<LocalMember> members) {
        for (var member : members) {
            out.println(
                    member.name() + " starts: pid " + launch(member).pid() + ", log " + member.logFile(directory()));
        }
    }

    /** Starts one server, which may be a new one, and records its process. */
    LocalProcess launch(LocalMember member, String... moreFlags) {
        var all = Stream.concat(state().members().stream(), Stream.of(member))
                .distinct()
                .toList();
        var process = launcher.start(member, all, directory(), moreFlags);
        var _ = file.update(state -> state.with(member, process));
        return process;
    }

    /** Stops all running servers, and returns when their processes have ended. */
    void stop() {
        // The file is written first, so that other terminals know that the servers are stopped on purpose.
        stop(file.update(state -> LocalClusterState.stopped(state.members())).orElseGet(this::state));
        endSupervisor();
    }

    /** Stops the processes of this state, whatever the file says. */
    void stop(LocalClusterState state) {
        state.processes().values().forEach(LocalProcess::terminate);
        for (var member : state.members()) {
            state.process(member).ifPresent(process -> {
                if (!process.awaitEndOrKill(STOP_TIMEOUT)) {
                    out.println(
                            member.name() + " did not stop within " + STOP_TIMEOUT.toSeconds() + " s and was killed");
                }
            });
        }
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
        return control(verb, server, () -> {});
    }

    /** The same. {@code whenDown} runs between the end of a server and its next start. */
    String control(String verb, String server, Runnable whenDown) {
        String name = targetOf(verb, server).name();
        return switch (verb) {
            case "kill" -> kill(name);
            case "pause" -> pause(name);
            case "resume" -> resume(name);
            case "restart" -> restart(name, whenDown);
            case "rebuild" -> rebuild(name, whenDown);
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
        var running = state().active();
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
    private String restart(String name, Runnable whenDown) {
        var member = memberAlone(name);
        var list = new Membership(this).refresh();
        if (list.isConfirmed() && list.lacks(member)) {
            throw removed(member);
        }
        var process = startAgain(member, whenDown);
        return member.name() + " starts again: pid " + process.pid() + ", log " + member.logFile(directory());
    }

    /** Replaces a server's member with a new one, which receives its data from the others. */
    private String rebuild(String name, Runnable whenDown) {
        var member = memberAlone(name);
        long id = idOf(member);
        var process = startAgain(member, whenDown, "--rebuild-from-peers=" + Long.toHexString(id));
        return member.name() + " is being rebuilt from the other servers: pid " + process.pid() + ", log "
                + member.logFile(directory()) + "; any old data is kept in "
                + member.dataDir(directory()).resolve("damaged-*");
    }

    /** Asks the other servers for the member's id, because its own data may be damaged. */
    private long idOf(LocalMember member) {
        var others = state().without(member);
        if (others.members().isEmpty()) {
            throw new StartRefusedException(
                    member.name() + " is the only server, so there is no other copy of its data");
        }
        var list = MemberList.ask(others.active(), state().members());
        if (list.members().isEmpty()) {
            throw new StartRefusedException(
                    "no other server answers with the id of " + member.name() + "; see " + command("status"));
        }
        var voters =
                list.members().stream().filter(listed -> !listed.getLearner()).toList();
        long running = others.active().stream()
                .flatMap(other -> list.find(other).stream())
                .filter(voters::contains)
                .count();
        // Whether the members that somebody else has started run, only the cluster can tell.
        running += list.outside(state().members()).stream()
                .filter(voters::contains)
                .count();
        if (2 * running <= voters.size()) {
            throw new StartRefusedException("a rebuild of " + member.name() + " needs a majority of the "
                    + voters.size() + " voters without it, and has only " + running + "; see " + command("status"));
        }
        return list.find(member).orElseThrow(() -> removed(member)).getId();
    }

    private StartRefusedException removed(LocalMember member) {
        return new StartRefusedException(
                member.name() + " is no member of the cluster; add a new server with: " + command("add"));
    }

    StartRefusedException notRunning() {
        return new StartRefusedException("the cluster in " + directory() + " is not running; start it first");
    }

    private LocalProcess startAgain(LocalMember member, Runnable whenDown, String... moreFlags) {
        state().process(member).ifPresent(ProcessCluster::end);
        whenDown.run();
        LocalLayout.requireFreePorts(List.of(member), directory());
        return launch(member, moreFlags);
    }

    /** Stops a server, and returns when it has ended. */
    static void end(LocalProcess process) {
        process.terminate();
        var _ = process.awaitEndOrKill(STOP_TIMEOUT);
    }

    /** A line of a server's log. Its advice to an operator, who starts servers with flags, is replaced by a command of this program. */
    String withLocalAdvice(String server, String line) {
        var advice = ADVICE_TO_REBUILD.matcher(line);
        return advice.find()
                ? line.substring(0, advice.start()) + "; repair it with: " + command("rebuild " + server)
                : line.replaceAll("--rebuild-from-peers(=\\w+)?", "'cluster rebuild'");
    }

    /** For a server that has died, what to do; and why, if a restart would not help. */
    String adviceAfterDeath(LocalMember server) {
        String line = LogTail.lastLineOf(server.logFile(directory()));
        return ADVICE_TO_REBUILD.matcher(line).find()
                ? withLocalAdvice(server.name(), line)
                : "start it with: " + command("restart " + server.name());
    }

    /**
     * Waits until a server that has just been started answers, but not for one that idles without an answer.
     *
     * @throws StartRefusedException if it ends instead
     */
    void awaitStart(String name) {
        var server = state().member(name);
        var process = state().process(server);
        var deadline = new ProgressDeadline(
                STOP_TIMEOUT, () -> process.filter(LocalProcess::isBusy).isPresent());
        try (var view = new ClusterView(List.of(server))) {
            while (view.ask().isEmpty() && !deadline.hasPassed()) {
                if (process.filter(LocalProcess::isAlive).isEmpty()) {
                    throw new StartRefusedException(name + " has ended again; its last line: "
                            + withLocalAdvice(name, LogTail.lastLineOf(server.logFile(directory()))));
                }
                LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
            }
        }
    }

    /** A server's error without what it advises an operator. */
    static String withoutAdvice(String error) {
        var advice = ADVICE_TO_REBUILD.matcher(error);
        return advice.find() ? error.substring(0, advice.start()) : error;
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
    LocalMember memberAlone(String name) {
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
                        + "--data-dir with --free-ports");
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
