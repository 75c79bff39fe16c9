package io.raftkv.jepsen.sequence.bootstrap;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.sequence.ScenarioFailure;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.jepsen.sequence.bootstrap.Histories.Creation;
import io.raftkv.jepsen.sequence.bootstrap.Machine.Mode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Draws the steps of an operator who follows the manual only in part, and leaves flags and calls in place. */
public final class BootstrapSequence {
    private static final int STEPS = 7;
    private static final Pattern HOW_TO_INSIST =
            Pattern.compile("(?:--abandon-cluster=|abandonCluster\\(0x)(\\p{XDigit}+)");

    private record Action(String name, Consumer<Machine> step) {}

    private record Backup(Path file, Set<Integer> writes, long clusterId) {}

    private final Site site;
    private final Deployment deployment;
    private final boolean isLibrary;
    private final SequenceRun run;
    private final List<Machine> three;
    private @Nullable Backup backup;
    private long lastServerId = 10;

    /** How this operator adds servers. */
    private Mode joining = Mode.JOIN;

    private BootstrapSequence(SequenceRun run, Deployment deployment) {
        this.run = run;
        this.site = run.closeAtEnd(new Site(run, deployment));
        this.deployment = deployment;
        this.isLibrary = deployment instanceof LibraryDeployment;
        this.three = site.machines.subList(0, 3);
    }

    /** Runs a sequence with {@code kv-server} and {@code kvutl}. */
    public static void ofServers(SequenceRun run) throws Exception {
        new BootstrapSequence(run, new ServerDeployment()).run();
    }

    /** Runs a sequence with a service that embeds the library. */
    public static void ofLibrary(SequenceRun run) throws Exception {
        new BootstrapSequence(run, new LibraryDeployment()).run();
    }

    private void run() throws Exception {
        run.step("install", this::install);
        if (run.seed() % 4 == 0) { // later, the flags would seldom still fit the cluster
            run.step("lose two disks", () -> loseOtherDisks(run.pick(three)));
        }
        var loseDisk = new Action("lose a disk", this::loseDisk);
        var recover = new Action("recover", this::recover);
        var add = new Action("add", this::add);
        var actions = List.of(
                new Action("stop one", machine -> site.stop(List.of(machine))),
                new Action("stop the others", machine -> site.stop(othersThan(List.of(machine)))),
                new Action("restart", this::restart),
                new Action("start all", machine -> site.start(three)),
                loseDisk,
                loseDisk,
                new Action("back up", machine -> backUp()),
                new Action("restore", this::restore),
                recover,
                isLibrary ? recover : new Action("force", this::force),
                isLibrary ? add : new Action("rebuild", this::rebuild),
                add,
                new Action("remove", this::remove),
                new Action("init", this::init),
                new Action("remove flags", this::removeFlags));
        Machine previous = three.getFirst();
        for (int step = 0; step < STEPS; step++) {
            // Trouble tends to stay with one machine.
            Machine machine = run.chance(50) ? previous : run.pick(run.chance(80) ? three : site.machines);
            Action action = run.pick(actions);
            run.step(action.name(), () -> action.step().accept(machine));
            VirtualTime.sleep(Duration.ofMillis(run.random().nextInt(2500)));
            previous = machine;
        }
        run.step("start all", () -> site.start(three));
        VirtualTime.sleep(Duration.ofSeconds(6));
        run.step("resume a watch", () -> site.checkWatch(run.pick(three)));
    }

    private void install() {
        Mode mode = isLibrary
                ? Mode.JOIN
                : run.pick(List.of(Mode.BOOTSTRAP, Mode.BOOTSTRAP, Mode.AUTO, Mode.JOIN, Mode.JOIN));
        joining = mode == Mode.BOOTSTRAP ? Mode.EXISTING : mode;
        Machine first = three.getFirst();
        var initial = run.chance(35) ? List.of(first) : three;
        for (Machine machine : site.machines) {
            machine.mode = initial.contains(machine) ? mode : joining;
            machine.listed = initial.contains(machine) ? initial : site.machines;
        }
        if (mode == Mode.JOIN && isLibrary) {
            init(first);
        }
        site.start(initial);
        if (mode == Mode.JOIN && !isLibrary) {
            init(first);
        }
        requireService(initial, "the installation");
        three.stream().filter(each -> !initial.contains(each)).forEach(each -> addThrough(first, each));
        requireService(three, "the installation");
        backUp();
    }

    private void requireService(List<Machine> some, String step) {
        var before =
                some.stream().map(each -> Optional.ofNullable(each.lastAck)).toList();
        if (!VirtualTime.await(
                Duration.ofSeconds(40),
                () -> some.stream()
                        .allMatch(each -> each.lastAck != null && !before.contains(Optional.of(each.lastAck))))) {
            throw ScenarioFailure.late("40 s after " + step + ", not all of " + some + " acknowledge writes");
        }
    }

    private void restart(Machine machine) {
        site.stop(List.of(machine));
        start(machine);
    }

    /** May interrupt the start and repeat it, and may insist after a refusal. */
    private void start(Machine machine) {
        var one = List.of(machine);
        if (run.chance(20)) {
            interrupt(machine, () -> {
                site.start(one);
                site.stop(one);
            });
        }
        site.start(one);
        if (insists(machine)) {
            site.start(one);
        }
    }

    private boolean interrupt(Machine machine, Runnable step) {
        int changes = run.random().nextInt(1, isLibrary ? 25 : run.pick(List.of(10, 60, 250)));
        boolean wasInterrupted = VirtualTime.interruptAfter(changes, machine.directory, step);
        if (wasInterrupted) {
            run.note("interrupted: " + machine + " after " + changes + " changes");
        }
        return wasInterrupted;
    }

    private boolean insists(Machine machine) {
        var advice = HOW_TO_INSIST.matcher(machine.lastRefusal);
        if (!run.chance(30) || !advice.find()) {
            return false;
        }
        run.note("insist: " + machine);
        machine.abandoned.add(Long.parseUnsignedLong(advice.group(1), 16));
        for (Creation creation : machine.creations) {
            creation.reachable.clear();
            site.noteReachable(machine, creation);
        }
        return true;
    }

    private void loseDisk(Machine machine) {
        site.wipe(machine);
        start(machine);
    }

    /** The others cannot ask the survivor, so they may bootstrap again. */
    private void loseOtherDisks(Machine survivor) {
        site.stop(site.machines);
        var others = three.stream().filter(each -> !each.equals(survivor)).toList();
        others.forEach(site::wipe);
        site.start(others);
        VirtualTime.sleep(Duration.ofSeconds(10));
        start(survivor);
        VirtualTime.sleep(Duration.ofSeconds(10));
    }

    private void removeFlags(Machine machine) {
        site.stop(List.of(machine));
        machine.isForced = false;
        machine.rebuildOf = 0;
        start(machine);
    }

    private void backUp() {
        serving(site.machines)
                .ifPresent(machine -> site.attempt(machine, () -> {
                    var ack = requireNonNull(machine.lastAck);
                    var saved = new Backup(run.newPath("backup"), ack.writes(), ack.clusterId());
                    machine.running().backup(saved.file());
                    run.note("backup: " + machine);
                    backup = saved;
                }));
    }

    private void init(Machine machine) {
        run.note("init: " + machine);
        var creation = new Creation("init", Set.of(), 0);
        if (machine.isBlank) {
            machine.creations.add(creation);
            site.noteFirstAttempt(machine, creation);
        }
        site.attempt(machine, () -> deployment.init(machine));
    }

    private void restore(Machine machine) {
        Backup backup = this.backup;
        if (backup == null) {
            return;
        }
        var members = !isLibrary && run.chance(50) ? three : List.of(machine);
        boolean isAlone = mayStopOthers(members);
        members.forEach(site::wipe);
        Instant time = run.chance(70) ? Instant.now() : null;
        var creation = new Creation(
                "restore", backup.writes(), isLibrary && time == null ? 0 : site.histories.highestRevision());
        boolean isComplete = true;
        for (Machine member : members) {
            member.clusterId = backup.clusterId() + 1;
            isComplete &= create(member, creation, () -> deployment.restore(member, members, backup.file(), time));
        }
        if (members.size() == 1) {
            start(machine);
        } else {
            site.start(members);
        }
        if (isAlone && isComplete) {
            requireService(members, "a restore");
            mayGrow(members);
        }
    }

    private void recover(Machine machine) {
        boolean isAlone = mayStopOthers(List.of(machine));
        site.stop(List.of(machine));
        var ack = machine.lastAck;
        if (ack == null && machine.survivors.isEmpty()) {
            return;
        }
        // After an unfinished force or rebuild, the directory may be refused.
        boolean isSound = ack != null && machine.creations.isEmpty();
        Path former = site.wipe(machine);
        if (ack != null && (machine.survivors.isEmpty() || run.chance(60))) {
            machine.survivors = List.of(former);
            machine.writesOfSurvivors = ack.writes();
            machine.clusterId = ack.clusterId() + 1;
        } else {
            isSound = false; // the same command as last time
        }
        boolean isComplete = create(
                machine,
                new Creation("recover", machine.writesOfSurvivors, site.histories.highestRevision()),
                () -> deployment.recover(machine));
        start(machine);
        if (isAlone && isComplete && isSound) {
            requireService(List.of(machine), "a recovery");
            mayGrow(List.of(machine));
        }
    }

    /** Runs a command that writes a directory. Returns false if it was interrupted. */
    private boolean create(Machine machine, Creation creation, SequenceRun.Step command) {
        run.note(creation.kind + ": " + machine);
        machine.creations.add(creation);
        if (isLibrary) {
            site.noteFirstAttempt(machine, creation); // the server does that at its first start
        }
        boolean wasInterrupted = false;
        if (run.chance(15)) {
            wasInterrupted = interrupt(machine, () -> site.attempt(machine, command));
        } else if (!site.attempt(machine, command) && insists(machine)) {
            site.attempt(machine, command);
        }
        String[] files = machine.directory.toFile().list();
        machine.isBlank = files == null || files.length == 0;
        return !wasInterrupted;
    }

    private void force(Machine machine) {
        site.stop(List.of(machine));
        VirtualTime.sleep(Duration.ofSeconds(run.random().nextInt(3)));
        boolean isAlone = mayStopOthers(List.of(machine));
        if (machine.lastAck == null) {
            return;
        }
        machine.directory.resolve("forced").toFile().delete();
        machine.isForced = true;
        machine.creations.add(new Creation("force", machine.writes(), site.histories.highestRevision()));
        start(machine);
        if (isAlone) {
            requireService(List.of(machine), "a force");
            mayGrow(List.of(machine));
        }
    }

    /** Returns whether it has stopped all of them. */
    private boolean mayStopOthers(List<Machine> members) {
        boolean stopsAll = run.chance(60);
        site.stop(othersThan(members).stream()
                .filter(each -> stopsAll || run.chance(50))
                .toList());
        return stopsAll;
    }

    /** Empty servers must be able to join a new cluster, whatever flags they still have. */
    private void mayGrow(List<Machine> members) {
        if (members.size() == 1 && run.chance(40)) {
            for (Machine other : othersThan(members).subList(0, 2)) {
                addThrough(members.getFirst(), other);
                requireService(List.of(other), "adding a member");
            }
        }
    }

    private void rebuild(Machine machine) {
        long id = serving(site.machines)
                .map(site::membersAt)
                .map(members -> members.get(machine.host))
                .orElse(0L);
        if (id != 0) {
            site.stop(List.of(machine));
            if (run.chance(50)) {
                site.wipe(machine);
            }
            machine.rebuildOf = id;
            machine.listed = machine.listed.size() == 1 ? site.machines : machine.listed;
            start(machine);
        }
    }

    private void add(Machine machine) {
        remove(machine);
        serving(othersThan(List.of(machine))).ifPresent(member -> addThrough(member, machine));
    }

    private void addThrough(Machine member, Machine added) {
        site.wipe(added);
        run.note("add: " + added + " through " + member);
        added.mode = joining;
        added.listed = site.machines;
        // After a recovery, operators use the former ids again.
        added.serverId = added.clusterId == member.clusterId ? ++lastServerId : added.number;
        site.attempt(member, () -> member.running().add(added));
        site.start(List.of(added));
    }

    private void remove(Machine machine) {
        serving(othersThan(List.of(machine))).ifPresent(member -> {
            Long id = site.membersAt(member).get(machine.host);
            if (id != null && site.attempt(member, () -> member.running().remove(id))) {
                run.note("remove: " + machine + " through " + member);
            }
        });
    }

    private Optional<Machine> serving(List<Machine> some) {
        var serving = some.stream()
                .filter(each -> each.server != null && each.lastAck != null)
                .toList();
        return serving.isEmpty() ? Optional.empty() : Optional.of(run.pick(serving));
    }

    private List<Machine> othersThan(List<Machine> some) {
        return site.machines.stream().filter(each -> !some.contains(each)).toList();
    }
}
