package io.raftkv.jepsen.recovery;

import io.raftkv.common.ProgressDeadline;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.recovery.RecoveryProbe.Duty;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.Examination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that servers serve again after the last fault. For one thread and one run. The first step that fails gives the verdict:
 *
 * <ol>
 *   <li>a majority serves while one server stays away, whatever state the faults have left;
 *   <li>all servers settle;
 *   <li>they answer the final reads, which are repeated while a replica may still catch up;
 *   <li>each kind of request that has never succeeded gets further tries;
 *   <li>they accept writes, and each kind of request works again. This comes last, because a write could make a server send what it
 *       has failed to send before.
 * </ol>
 */
public final class Recovery {

    /** The name of its finding. */
    public static final String CHECK = "recovery";

    private static final String NO_FINAL_READ = "no final read";
    private static final String ALL_RUNNING = "with every server running";

    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(15);
    private static final Duration BETWEEN_READS = Duration.ofMillis(500);

    /** Servers that converge are asked until their answers are right, so these must be right so many times more. */
    private static final int CONFIRMATIONS = 3;

    private static final int TRIES_PER_SERVER = 5;

    /** A server that cannot start ends at each attempt. That is a violation already, so nothing depends on a longer wait. */
    private static final int MAX_CRASHES = 5;

    /** Pauses between rounds of reads grow to this part of the time so far, which keeps the history short. */
    private static final int PAUSE_SHARE = 5;

    /** Servers take writes side by side if successive ones went to different servers so often, and in one of so many cases. */
    private static final int MIN_SWITCHES = 3;

    private static final int WRITES_PER_SWITCH = 10;

    private final RecoveryProbe probe;
    private final RecoveryProbe.Limits limits;
    private Set<String> answered = Set.of();

    /** The servers that have not answered the latest round that failed. */
    private List<String> mute = List.of();

    private Optional<ReadBack> data = Optional.empty();
    private Duration limitOfReads;
    private double secondsToSettle;

    public Recovery(RecoveryProbe probe) {
        this.probe = probe;
        this.limits = probe.limits();
        this.limitOfReads = limits.toCatchUp();
    }

    /** Performs the procedure, once. */
    public Verdict check() {
        return serveWithoutOne()
                .or(this::settle)
                .or(() -> probe.changeLeaders() ? settle() : Optional.empty())
                .or(probe::afterSettling)
                .or(this::readFinally)
                .or(this::serveAgain)
                .orElseGet(this::recovered);
    }

    /** After {@link #check}, the finding about acknowledged writes, if the workload has one and some server has answered. */
    public Optional<Finding> durability() {
        return data.flatMap(read -> read.finding(limitOfReads));
    }

    /** After {@link #check}, adds to a violation of the workload how long the tester has waited for it to heal. */
    public Verdict withLimit(Verdict ofWorkload) {
        return data.map(read -> read.withLimit(ofWorkload, limitOfReads)).orElse(ofWorkload);
    }

    private Optional<Verdict> serveWithoutOne() {
        return probe.beginOutage().flatMap(outage -> {
            Optional<Verdict> refusal = serveEach(outage.others(), outage.situation());
            return probe.endOutage() ? refusal : Optional.empty();
        });
    }

    private Optional<Verdict> settle() {
        long begun = probe.now();
        int earlierCrashes = probe.crashes();
        BooleanSupplier keepsCrashing = () -> probe.crashes() - earlierCrashes >= MAX_CRASHES;
        String failure = await(probe::whyUnsettled, keepsCrashing);
        secondsToSettle = (probe.now() - begun) / 1e9;
        String waited = keepsCrashing.getAsBoolean() ? MAX_CRASHES + " crashes" : seconds(limits.limit());
        return failed(failure, "no agreement", waited + " after the last fault was healed, ");
    }

    private Optional<Verdict> readFinally() {
        String silence = await(this::readOnce);
        if (!silence.isEmpty()) {
            return failed(silence, NO_FINAL_READ, "within " + seconds(limits.limit()) + ", " + ALL_RUNNING + ", ");
        }
        long begun = probe.now();
        Duration busy = Duration.ZERO;
        boolean wasAnsweredAgain = false;
        int round = 0;
        for (; ; round++) {
            data = probe.readBack(answered);
            boolean awaitsServer = isDataGood() && !absent().isEmpty();
            limitOfReads = absent().stream().anyMatch(this::hasServed) ? limits.limit() : limits.toCatchUp();
            Duration waited = ProgressDeadline.counted(Duration.ofNanos(probe.now() - begun), busy);
            boolean mayChange = !silence.isEmpty()
                    || awaitsServer
                    || data.filter(ReadBack::mayHeal).isPresent();
            if (!mayChange || waited.compareTo(limitOfReads) >= 0) {
                break;
            } else if (round == 1) {
                probe.report(
                        "waiting for all servers to answer with all writes, " + seconds(limitOfReads) + " at most");
            }
            Duration pause = Collections.min(
                    List.of(BETWEEN_READS.plus(waited.dividedBy(PAUSE_SHARE)), limitOfReads.minus(waited)));
            probe.pause(pause);
            busy = probe.isBusy() ? busy.plus(pause) : busy;
            silence = readOnce();
            wasAnsweredAgain |= silence.isEmpty();
        }
        if (round > 0 && !silence.isEmpty() && (probe.converges() || !wasAnsweredAgain)) {
            data = Optional.empty(); // one answer of a replica that lagged does not prove a loss
            return failed(silence, NO_FINAL_READ, "the final reads were answered once, but then ");
        }
        return isDataGood() && !absent().isEmpty() ? Optional.of(stayedAway(absent())) : Optional.empty();
    }

    /** One round. Answers that may be right by chance are asked for again, and a server must confirm them. */
    private String readOnce() {
        RecoveryProbe.Reads reads = probe.readFinally();
        var confirmed = new HashSet<>(reads.answered());
        if (probe.converges() && isEnough(confirmed)) {
            var again = new HashSet<String>();
            int rounds = 0;
            for (; rounds < CONFIRMATIONS && isRight(confirmed); rounds++) {
                reads = probe.readFinally();
                again.addAll(reads.answered());
            }
            if (rounds == CONFIRMATIONS) {
                confirmed.retainAll(again);
            }
        }
        if (isEnough(confirmed)) {
            answered = confirmed;
            return "";
        }
        mute = probe.servers().stream()
                .filter(server -> !confirmed.contains(server))
                .toList();
        return (confirmed.isEmpty() ? "the servers" : String.join(", ", mute)) + " did not answer the final reads"
                + reads.error();
    }

    private boolean isEnough(Set<String> servers) {
        return !servers.isEmpty() && (probe.duty() != Duty.PROMISED_BY_ALL || servers.containsAll(probe.servers()));
    }

    private boolean isRight(Set<String> servers) {
        return probe.readBack(servers).stream().allMatch(read -> read.model() instanceof Verdict.Valid);
    }

    private boolean isDataGood() {
        return data.stream().allMatch(ReadBack::isGood);
    }

    /** The servers that should have answered the final reads, and have not. */
    private List<String> absent() {
        return probe.duty() == Duty.EXPECTED_OF_ALL ? silent() : List.of();
    }

    private List<String> silent() {
        return probe.servers().stream()
                .filter(server -> !answered.contains(server))
                .toList();
    }

    private boolean hasServed(String server) {
        return probe.history().events().stream()
                .anyMatch(event -> event.type() == EventType.OK && server.equals(event.node()));
    }

    private Verdict stayedAway(List<String> absent) {
        List<String> former = absent.stream().filter(this::hasServed).toList();
        return new Verdict.Unknown(
                former.isEmpty()
                        ? String.join(", ", absent) + " never answered ok; if only the leader answers, say so with"
                                + " leader-only: true in a system file, or --leader-only for a program"
                        : String.join(", ", former) + " served earlier, but did not answer the final reads within "
                                + seconds(limitOfReads) + "; if only the leader answers, say so with leader-only");
    }

    private Optional<Verdict> serveAgain() {
        if (!isDataGood()) {
            return Optional.empty(); // the run has failed already
        }
        // A damaged server need not serve, but it may be the one that leads.
        List<String> servers = Stream.concat(
                        probe.servers().stream(), answered.stream().sorted())
                .distinct()
                .sorted(Comparator.comparing(server -> !answered.contains(server)))
                .toList();
        if (!probe.converges()) {
            retryUnluckyKinds(servers);
        }
        probe.completeHistory(answered);
        if (probe.duty() == Duty.PROMISED_BY_ALL && !probe.converges()) {
            return serveEach(probe.servers(), ALL_RUNNING);
        }
        return writeToAny(servers).or(() -> probe.converges() ? Optional.empty() : serveAsBefore(servers));
    }

    /** The verdict must not depend on whether a short run or a busy machine has let each kind succeed. */
    private void retryUnluckyKinds(List<String> servers) {
        for (String kind : probe.kinds().unlucky()) {
            for (int i = 0;
                    i < TRIES_PER_SERVER * servers.size()
                            && probe.kinds().unlucky().contains(kind);
                    i++) {
                probe.retry(kind, servers.get(i % servers.size()));
            }
        }
    }

    private Optional<Verdict> serveEach(List<String> servers, String situation) {
        for (String server : servers) {
            String refusal = await(probe.writeTo(server));
            if (!refusal.isEmpty()) {
                return failed(
                        refusal,
                        "no service",
                        server + " did not serve within " + seconds(limits.limit()) + ", " + situation + ": ");
            }
        }
        return probe.judgeService(servers, situation);
    }

    private Optional<Verdict> writeToAny(List<String> servers) {
        if (probe.kinds().isAnyRefused()) {
            return Optional.empty(); // the check that everything was tested says which kind
        }
        List<Supplier<String>> writes = servers.stream().map(probe::writeTo).toList();
        String refusal = await(() -> {
            String last = "";
            for (Supplier<String> write : writes) {
                last = write.get();
                if (last.isEmpty()) {
                    break;
                }
            }
            return last;
        });
        if (!refusal.isEmpty() && writersIn(probe.history().events().stream()).isEmpty()) {
            return Optional.of(
                    new Verdict.Unknown("no server has ever accepted a write, so writes were not tested; " + refusal));
        }
        return failed(
                refusal,
                "writes",
                "the servers answered the final reads, but accepted no write in the next " + seconds(limits.limit())
                        + "; ");
    }

    /** Waits until each kind of request, and each server that took writes beside others, works again. */
    private Optional<Verdict> serveAsBefore(List<String> servers) {
        var kinds = new ArrayList<>(probe.kinds().served());
        var writers = new ArrayList<>(probe.duty() == Duty.LEADER_ONLY ? List.of() : parallelWriters());
        writers.retainAll(probe.servers());
        String broken = await(() -> {
            kinds.removeIf(kind -> servers.stream().anyMatch(server -> probe.servesAgain(kind, server)));
            writers.removeIf(server -> probe.writeTo(server).get().isEmpty());
            if (!kinds.isEmpty()) {
                return "requests of the type " + kinds.getFirst() + " succeeded earlier, but not again";
            }
            return writers.isEmpty() ? "" : String.join(", ", writers) + " accepted writes earlier, but not again";
        });
        return broken.isEmpty()
                ? Optional.empty()
                : Optional.of(new Verdict.Unknown(broken + " within " + seconds(limits.limit()) + " after the faults"));
    }

    /** The servers that have accepted writes; none unless several did so side by side before the first fault. */
    private List<String> parallelWriters() {
        List<Event> events = probe.history().events();
        List<String> early = writersIn(events.stream().takeWhile(event -> !event.isNemesis()));
        long switches = IntStream.range(1, early.size())
                .filter(i -> !early.get(i).equals(early.get(i - 1)))
                .count();
        return switches < Math.max(MIN_SWITCHES, early.size() / WRITES_PER_SWITCH)
                ? List.of()
                : writersIn(events.stream()).stream().distinct().sorted().toList();
    }

    private List<String> writersIn(Stream<Event> events) {
        return events.filter(event -> event.type() == EventType.OK && probe.isWrite(event))
                .flatMap(event -> Stream.ofNullable(event.node()))
                .toList();
    }

    private Verdict recovered() {
        List<String> refusing = probe.duty() == Duty.LEADER_ONLY ? silent() : List.of();
        return new Verdict.Valid(String.format(
                        Locale.ROOT,
                        "the servers settled %.1f s after the last fault was healed, and %d answered the final reads",
                        secondsToSettle,
                        answered.size())
                + (refusing.isEmpty()
                        ? ""
                        : "; " + String.join(", ", refusing) + " were not required to, because of leader-only"));
    }

    /** Repeats an attempt until it succeeds or the limit has passed, and returns its last result. */
    private String await(Supplier<String> attempt) {
        return await(attempt, () -> false);
    }

    private String await(Supplier<String> attempt, BooleanSupplier isHopeless) {
        var deadline = new ProgressDeadline(limits.limit(), probe::isBusy, probe::now);
        Duration nextReport = BETWEEN_REPORTS;
        while (true) {
            String failure = attempt.get();
            if (failure.isEmpty() || deadline.hasPassed() || isHopeless.getAsBoolean()) {
                return failure;
            }
            if (deadline.waited().compareTo(nextReport) > 0) {
                nextReport = deadline.waited().plus(BETWEEN_REPORTS);
                probe.report("still waiting, because " + failure
                        + (deadline.waited().compareTo(limits.limit()) > 0
                                ? "; the limit is extended, because the servers are busy"
                                : ""));
            }
            probe.pause(limits.interval());
        }
    }

    /** The verdict on a step; empty if {@code failure} is. Other requests than the final reads may be outside the history. */
    private Optional<Verdict> failed(String failure, String kind, String introduction) {
        if (failure.isEmpty()) {
            return Optional.empty();
        }
        return probe.excuse(failure)
                .or(() -> Optional.of(new Verdict.Invalid(
                        introduction + failure + probe.details(),
                        Set.of(kind),
                        kind.equals(NO_FINAL_READ) ? Examination.lastUnserved(probe.history(), mute) : List.of())));
    }

    private static String seconds(Duration time) {
        return time.toSeconds() + " s";
    }
}
