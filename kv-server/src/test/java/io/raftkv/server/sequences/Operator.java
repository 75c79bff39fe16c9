package io.raftkv.server.sequences;

import io.raftkv.server.sequences.Histories.Creation;
import io.raftkv.server.sequences.Machine.Mode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Draws the steps of an operator who follows the manual only in part, and leaves flags and calls in place. */
final class Operator {
    private static final int STEPS = 7;
    private static final Pattern HOW_TO_INSIST =
            Pattern.compile("(?:--abandon-cluster=|abandonCluster\\(0x)(\\p{XDigit}+)");

    private record Backup(Path file, Set<Integer> writes, long clusterId) {}

    private final Site site;
    private final Deployment deployment;
    private final boolean isLibrary;
    private final boolean usesOnlyReleased;
    private final SplittableRandom random;
    private final List<Machine> three;
    private Backup backup;
    private long lastServerId = 10;

    /** How this operator adds servers. */
    private Mode joining;

    Operator(Site site, Deployment deployment, boolean usesOnlyReleased, long seed) {
        this.site = site;
        this.deployment = deployment;
        this.isLibrary = deployment instanceof LibraryDeployment;
        this.usesOnlyReleased = usesOnlyReleased;
        this.random = new SplittableRandom(seed);
        this.three = site.machines.subList(0, 3);
    }

    void run() {
        install();
        List<Consumer<Machine>> steps = List.of(
                machine -> site.stop(List.of(machine)),
                machine -> site.stop(othersThan(List.of(machine))),
                this::restart,
                machine -> site.start(three),
                this::loseDisk,
                this::loseDisk,
                machine -> backUp(),
                this::restore,
                this::recover,
                isLibrary ? this::recover : this::force,
                isLibrary ? this::add : this::rebuild,
                this::add,
                this::remove,
                this::init,
                this::removeFlags);
        Machine machine = three.getFirst();
        for (int step = 0; step < STEPS && site.violations.isEmpty(); step++) {
            // Trouble tends to stay with one machine.
            machine = chance(50) ? machine : pick(chance(80) ? three : site.machines);
            pick(steps).accept(machine);
            VirtualTime.sleep(Duration.ofMillis(random.nextInt(2500)));
        }
        site.start(three);
        VirtualTime.sleep(Duration.ofSeconds(6));
        site.checkWatch(pick(three));
    }

    private void install() {
        var modes = new ArrayList<>(List.of(Mode.BOOTSTRAP, Mode.BOOTSTRAP));
        modes.addAll(isLibrary ? List.of() : List.of(Mode.AUTO));
        modes.addAll(usesOnlyReleased ? List.of() : List.of(Mode.JOIN, Mode.JOIN));
        Mode mode = pick(modes);
        joining = isLibrary ? Mode.JOIN : mode == Mode.BOOTSTRAP ? Mode.EXISTING : mode;
        Machine first = three.getFirst();
        var initial = chance(35) ? List.of(first) : three;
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
            site.violate(step + " gives no working cluster");
        }
    }

    private void restart(Machine machine) {
        site.stop(List.of(machine));
        start(machine);
    }

    /** May interrupt the start and repeat it, and may insist after a refusal. */
    private void start(Machine machine) {
        var one = List.of(machine);
        if (chance(20)) {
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
        int changes = random.nextInt(1, isLibrary ? 25 : pick(List.of(10, 60, 250)));
        boolean wasInterrupted = VirtualTime.interruptAfter(changes, machine.directory, step);
        if (wasInterrupted) {
            site.trace.add("interrupted: " + machine + " after " + changes + " changes");
        }
        return wasInterrupted;
    }

    private boolean insists(Machine machine) {
        var advice = HOW_TO_INSIST.matcher(machine.lastRefusal);
        if (!chance(30) || !advice.find()) {
            return false;
        }
        site.trace.add("insist: " + machine);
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

    private void removeFlags(Machine machine) {
        site.stop(List.of(machine));
        machine.isForced = false;
        machine.rebuildOf = 0;
        start(machine);
    }

    private void backUp() {
        if (isLibrary && usesOnlyReleased) {
            return;
        }
        serving(site.machines)
                .ifPresent(machine -> site.attempt(machine, () -> {
                    var ack = machine.lastAck;
                    var saved = new Backup(site.newPath("backup"), ack.writes(), ack.clusterId());
                    machine.server.backup(saved.file());
                    site.trace.add("backup: " + machine);
                    backup = saved;
                }));
    }

    private void init(Machine machine) {
        if (usesOnlyReleased) {
            return;
        }
        site.trace.add("init: " + machine);
        var creation = new Creation("init", Set.of(), 0);
        if (machine.isBlank) {
            machine.creations.add(creation);
            site.noteFirstAttempt(machine, creation);
        }
        site.attempt(machine, () -> deployment.init(machine));
    }

    private void restore(Machine machine) {
        if (backup == null) {
            return;
        }
        var members = !isLibrary && chance(50) ? three : List.of(machine);
        boolean isAlone = mayStopOthers(members);
        members.forEach(site::wipe);
        Instant time = chance(70) ? Instant.now() : null;
        var creation = new Creation("restore", backup.writes(), time == null ? 0 : site.histories.highestRevision());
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
        if (ack != null && (machine.survivors.isEmpty() || chance(60))) {
            machine.survivors = List.of(former);
            machine.writesOfSurvivors = ack.writes();
            machine.clusterId = ack.clusterId() + 1;
        } else {
            isSound = false; // the same command as last time
        }
        boolean isComplete = true;
        if (isLibrary && (usesOnlyReleased || chance(50))) {
            machine.mode = Mode.RECOVER;
            site.start(List.of(machine));
        } else {
            isComplete = create(
                    machine,
                    new Creation("recover", machine.writesOfSurvivors, site.histories.highestRevision()),
                    () -> deployment.recover(machine));
            start(machine);
        }
        if (isAlone && isComplete && isSound) {
            requireService(List.of(machine), "a recovery");
            mayGrow(List.of(machine));
        }
    }

    /** Runs a command that writes a directory. Returns false if it was interrupted. */
    private boolean create(Machine machine, Creation creation, Site.Attempt command) {
        site.trace.add(creation.kind + ": " + machine);
        machine.creations.add(creation);
        if (isLibrary) {
            site.noteFirstAttempt(machine, creation); // the server does that at its first start
        }
        boolean wasInterrupted = false;
        if (chance(15)) {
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
        VirtualTime.sleep(Duration.ofSeconds(random.nextInt(3)));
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
        boolean stopsAll = chance(60);
        site.stop(othersThan(members).stream()
                .filter(each -> stopsAll || chance(50))
                .toList());
        return stopsAll;
    }

    /** Empty servers must be able to join a new cluster, whatever flags they still have. */
    private void mayGrow(List<Machine> members) {
        if (members.size() == 1 && chance(40) && site.violations.isEmpty()) {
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
            if (chance(50)) {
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
        site.trace.add("add: " + added + " through " + member);
        added.mode = joining;
        added.listed = site.machines;
        // After a recovery, operators use the former ids again.
        added.serverId = added.clusterId == member.clusterId ? ++lastServerId : added.number;
        site.attempt(member, () -> member.server.add(added));
        site.start(List.of(added));
    }

    private void remove(Machine machine) {
        serving(othersThan(List.of(machine))).ifPresent(member -> {
            Long id = site.membersAt(member).get(machine.host);
            if (id != null && site.attempt(member, () -> member.server.remove(id))) {
                site.trace.add("remove: " + machine + " through " + member);
            }
        });
    }

    private Optional<Machine> serving(List<Machine> some) {
        var serving = some.stream()
                .filter(each -> each.server != null && each.lastAck != null)
                .toList();
        return serving.isEmpty() ? Optional.empty() : Optional.of(pick(serving));
    }

    private List<Machine> othersThan(List<Machine> some) {
        return site.machines.stream().filter(each -> !some.contains(each)).toList();
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
