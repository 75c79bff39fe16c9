package io.raftkv.jepsen.system.internal;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.node.internal.NodeWorkload;
import io.raftkv.jepsen.node.internal.ReadBack;
import io.raftkv.jepsen.node.internal.RequestKinds;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.real.RunContext;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.ClientProcess;
import io.raftkv.jepsen.run.internal.Examination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Checks that a described system serves again after the last fault, and reads everything back. For one thread. */
final class SystemRecovery {

    /** How long servers that may lag behind have to agree, once they serve again. */
    private static final Duration TO_CONVERGE = Poll.LIMIT.dividedBy(3);

    private static final String NO_WRITE = "no server has accepted a write";

    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(500);

    /** Pauses between rounds of reads grow to this part of the time so far, which keeps the history short. */
    private static final int PAUSE_SHARE = 5;

    /** Among three servers, the damaged one loses so many elections in a row in one of 64 runs. */
    private static final int MAX_FAILOVERS = 6;

    private final RunContext run;
    private final NodeWorkload workload;
    private final SystemServers servers;
    private final SystemClients clients;
    private final Duration toServe;
    private final Duration toConverge;

    /** One for each server, which uses the client with the same index. */
    private final List<ClientProcess> readers;

    private boolean hasWrittenAgain;

    /** The servers that answered the latest final reads. */
    private Set<String> answering = Set.of();

    private UnaryOperator<Verdict> withLimit = UnaryOperator.identity();

    SystemRecovery(RunContext run, NodeWorkload workload, SystemServers servers, SystemClients clients) {
        this.run = run;
        this.workload = workload;
        this.servers = servers;
        this.clients = clients;
        this.toServe = Poll.LIMIT.plus(run.retransmissionDelay());
        this.toConverge = TO_CONVERGE.plus(run.retransmissionDelay());
        TestSpec spec = run.plan().spec();
        // The numbers of these processes follow those of the clients, and never meet them as both count up.
        int round = Operations.processesPerRound(spec.clients());
        this.readers = IntStream.range(0, spec.nodes())
                .mapToObj(i -> new ClientProcess(run.recorder(), spec.clients() + i * round, spec.nodes() * round))
                .toList();
    }

    /** Adds the findings about the recovery, about durability, and about servers that have not answered. */
    void checkRecovery(List<Finding> findings) {
        run.progress()
                .accept("everything is healed; waiting for the final reads, " + toServe.toSeconds() + " s at most");
        // A damaged server need not start, but if it does, the final reads must reach it.
        Poll.until(TO_CONVERGE, () -> unreadyDamaged().stream().noneMatch(servers.table()::isRunning));
        String failure = Poll.untilPasses(toServe, servers.table()::isBusy, this::whyNotServing, run.progress());
        if (failure.isEmpty() && letDamagedServerLead()) {
            failure = Poll.untilPasses(toServe, servers.table()::isBusy, this::whyNotServing, run.progress());
        }
        Verdict verdict = failure.isEmpty() ? converge(findings) : notRecovered(failure);
        findings.addFirst(new Finding("recovery", verdict));
        clients.answers()
                .verdict(answering)
                .ifPresent(answers -> findings.add(new Finding(SystemWorld.ANSWERS, answers)));
    }

    /**
     * Damage that a follower has not noticed may show only when it leads. So intact leaders are killed until a damaged server
     * takes over. A system that then stops serving has no such successor. Returns false if no damaged server runs.
     */
    private boolean letDamagedServerLead() {
        if (intact().size() + unreadyDamaged().size() == servers.ids().size()) {
            return false;
        }
        run.progress().accept("restarting leaders, so that a damaged server gets the chance to lead");
        for (int turn = 0; turn < MAX_FAILOVERS; turn++) {
            List<Long> leaders =
                    servers.canTellLeader() ? servers.leaders() : List.of(intact().get(turn % intact().size()));
            if (leaders.stream().anyMatch(servers::isDamaged)) {
                break;
            }
            leaders.forEach(servers::kill);
            boolean hasSuccessor = Poll.until(
                    TO_CONVERGE,
                    () -> servers.whyNoLeader().isEmpty() && readFinally().isEmpty());
            leaders.forEach(servers::restart);
            Poll.until(
                    TO_CONVERGE,
                    () -> leaders.stream()
                            .allMatch(id -> servers.whyNotReady(id).isEmpty()));
            if (!hasSuccessor
                    || !ReadBack.of(workload, check(), history(), answering).isGood()) {
                break;
            }
        }
        return true;
    }

    private List<Long> unreadyDamaged() {
        return servers.ids().stream()
                .filter(id -> servers.isDamaged(id) && !servers.whyNotReady(id).isEmpty())
                .toList();
    }

    private List<Long> intact() {
        return servers.ids().stream().filter(id -> !servers.isDamaged(id)).toList();
    }

    private boolean isIntact(String name) {
        return intact().stream().anyMatch(id -> servers.place(id).name().equals(name));
    }

    private String whyNotServing() {
        intact().forEach(servers::restart);
        return intact().stream()
                .map(servers::whyNotReady)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElseGet(this::readFinally);
    }

    /** Repeats the final reads while a replica may still catch up. The checkers judge the last answers. */
    private Verdict converge(List<Finding> findings) {
        var laterRounds = new ArrayList<String>();
        long begun = run.timer().now();
        Duration busy = Duration.ZERO;
        for (int round = 0; ; round++) {
            String silence = workload.converges() ? confirm() : "";
            var data = ReadBack.of(workload, check(), history(), answering);
            List<String> absent = ReadBack.absentServers(history().events(), answering).stream()
                    .filter(this::isIntact)
                    .toList();
            boolean awaitsServer = data.isGood() && !absent.isEmpty();
            Duration limit = absent.isEmpty() ? toConverge : toServe;
            Duration waited =
                    ProgressDeadline.counted(Duration.ofNanos(run.timer().now() - begun), busy);
            if (waited.compareTo(limit) >= 0 || (silence.isEmpty() && !awaitsServer && !data.mayHeal())) {
                if (!workload.converges() && !laterRounds.isEmpty() && !laterRounds.contains("")) {
                    // One answer of a replica that lagged does not prove a loss.
                    return new Verdict.Invalid("the final reads were answered once, but then " + laterRounds.getLast());
                }
                data.finding(limit).ifPresent(findings::add);
                withLimit = verdict -> data.withLimit(verdict, limit);
                if (data.isGood() && !workload.converges()) {
                    retryUnsuccessfulOperations();
                    bringAboutMissingSituation();
                    String broken = awaitsServer ? "" : awaitFormerService();
                    if (!broken.isEmpty()) {
                        return new Verdict.Unknown(broken + " within " + toServe.toSeconds() + " s after the faults");
                    }
                }
                return recovered(silence, awaitsServer ? absent : List.of());
            }
            if (round == 1) {
                run.progress()
                        .accept("waiting for all servers to have all writes, " + limit.toSeconds() + " s at most");
            }
            Duration pause = SHORTEST_PAUSE.plus(waited.dividedBy(PAUSE_SHARE));
            pause = Collections.min(List.of(pause, limit.minus(waited)));
            Poll.pause(pause);
            busy = servers.table().isBusy() ? busy.plus(pause) : busy;
            laterRounds.add(readFinally());
        }
    }

    private Verdict recovered(String silence, List<String> absent) {
        if (!silence.isEmpty()) {
            return new Verdict.Invalid("the final reads were right once, but " + silence);
        }
        return absent.isEmpty()
                ? new Verdict.Valid("the servers were ready again, and a write and the final reads succeeded")
                : ReadBack.stayedAway(absent, toServe);
    }

    /** Asks again while the answers are right. Returns the reason if it asked and no round was answered, else "". */
    private String confirm() {
        var failures = new ArrayList<String>();
        while (failures.size() < NodeWorkload.CONFIRMATIONS && check() instanceof Verdict.Valid) {
            failures.add(readFinally());
        }
        return failures.isEmpty() || failures.contains("") ? "" : failures.getLast();
    }

    /** If writes never worked, the client is the likely cause, and the faults are not. */
    private Verdict notRecovered(String failure) {
        if (!unreadyDamaged().isEmpty()) {
            return new Verdict.Unknown("a damaged server has refused to start, as it may, and without it " + failure);
        }
        return !NodeRequest.hasWritten(history()) && failure.startsWith(NO_WRITE)
                ? new Verdict.Unknown("before and after the faults, " + failure + "; see logs/clients.log")
                : new Verdict.Invalid(toServe.toSeconds() + " s after the last fault was healed, " + failure);
    }

    /** Asks each server. One that answers everything is enough, because many systems serve only at their leader. */
    private String readFinally() {
        String silence = clients.whyNoneServes();
        if (!silence.isEmpty()) {
            return silence;
        }
        for (int i = 0; i < readers.size() && !hasWrittenAgain; i++) {
            hasWrittenAgain =
                    clients.perform(i, readers.get(i), workload.anyWrite(clients.lastTurns())) == EventType.OK;
        }
        if (!hasWrittenAgain) {
            return NO_WRITE + Examination.lastError(history());
        }
        var answered = new HashSet<String>();
        for (int i = 0; i < readers.size(); i++) {
            if (answersAll(i, workload.finalRequests(nameOf(i)))) {
                answered.add(nameOf(i));
            }
        }
        if (answered.isEmpty()) {
            return "no server has answered all final reads" + Examination.lastError(history());
        }
        answering = answered;
        return "";
    }

    private boolean answersAll(int server, List<NodeRequest> requests) {
        int tries = 1;
        for (NodeRequest request : requests) {
            EventType outcome = EventType.FAIL;
            for (int i = 0; i < tries && outcome == EventType.FAIL; i++) {
                outcome = clients.perform(server, readers.get(server), request);
            }
            if (outcome != EventType.OK) {
                return false;
            }
            tries = NodeWorkload.FINAL_TRIES;
        }
        return true;
    }

    private String nameOf(int server) {
        return servers.place(server + 1L).name();
    }

    /** After the faults, retries each type of operation that never succeeded. */
    private void retryUnsuccessfulOperations() {
        for (String kind : kinds().unlucky()) {
            for (int i = 0;
                    i < NodeWorkload.FINAL_TRIES * readers.size()
                            && kinds().unlucky().contains(kind);
                    i++) {
                var unused = answersAll(i % readers.size(), workload.demonstration(kind, clients.lastTurns()));
            }
        }
    }

    /** The verdict must not depend on whether the clients happened to test what the workload is for. */
    private void bringAboutMissingSituation() {
        var turns = new AtomicInteger();
        Poll.until(TO_CONVERGE, () -> {
            int server = turns.getAndIncrement() % readers.size(); // perhaps only the leader takes writes
            if (!answering.contains(nameOf(server))) {
                return false;
            }
            List<NodeRequest> requests =
                    workload.tested(history()) instanceof Verdict.Valid ? List.of() : workload.missingSituation();
            requests.forEach(request -> clients.perform(server, readers.get(server), request));
            return requests.isEmpty();
        });
    }

    /** Waits until each kind of request, and each server that took writes beside others, works again. Returns what does not. */
    private String awaitFormerService() {
        var kinds = new ArrayList<>(kinds().served());
        var writes = history().events().stream()
                .filter(event -> event.isNemesis() || NodeRequest.writes(event.function(), event.value()))
                .toList();
        var writers = new ArrayList<>(ReadBack.absentServers(writes, List.of()));
        writers.removeIf(name -> !isIntact(name));
        List<Integer> answeringFirst = IntStream.range(0, readers.size())
                .boxed()
                .sorted(Comparator.comparing(i -> !answering.contains(nameOf(i))))
                .toList();
        return Poll.untilPasses(
                toServe,
                servers.table()::isBusy,
                () -> {
                    kinds.removeIf(kind -> answeringFirst.stream()
                            .anyMatch(i -> answersAll(i, workload.demonstration(kind, clients.lastTurns()))));
                    for (int i : answeringFirst) {
                        if (writers.contains(nameOf(i))
                                && answersAll(i, List.of(workload.anyWrite(clients.lastTurns())))) {
                            writers.remove(nameOf(i));
                        }
                    }
                    if (!kinds.isEmpty()) {
                        return "requests of the type " + kinds.getFirst() + " succeeded earlier, but not again";
                    }
                    return writers.isEmpty()
                            ? ""
                            : String.join(", ", writers) + " accepted writes earlier, but not again";
                },
                run.progress());
    }

    private RequestKinds kinds() {
        return new RequestKinds(history(), workload.requiredKinds());
    }

    /** Adds the findings about the whole history. */
    void judge(Verdict tested, List<Finding> findings) {
        Verdict served = Examination.both(tested, kinds().verdict());
        findings.add(new Finding("test", Examination.both(served, workload.tested(history()))));
        findings.add(new Finding(workload.checker().name(), withLimit.apply(check())));
    }

    private Verdict check() {
        try {
            return workload.checker().check(history());
        } catch (UnsuitableEventException wrong) {
            throw new HarnessException("an answer of a client does not fit the workload: " + wrong.getMessage(), wrong);
        }
    }

    /** A deposed leader may answer once with old data, and then no more. That read was not final. */
    History history() {
        return new History(run.recorder().history().events().stream()
                .map(event -> event.function().equals("final-read") && !answering.contains(event.key())
                        ? new Event(
                                event.timeNanos(),
                                event.process(),
                                event.type(),
                                "read",
                                event.key(),
                                event.value(),
                                event.error(),
                                event.node())
                        : event)
                .toList());
    }
}
