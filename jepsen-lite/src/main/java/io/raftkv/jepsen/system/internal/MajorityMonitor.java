package io.raftkv.jepsen.system.internal;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.real.ProcessNemesis;
import io.raftkv.jepsen.real.RunContext;
import io.raftkv.jepsen.run.internal.ActiveFaults;
import io.raftkv.jepsen.system.internal.Availability.Period;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Records the periods of a run in which a majority of the servers is healthy and connected. Thread-safe. */
final class MajorityMonitor {

    private static final long SAMPLE_MILLIS = 50;
    private static final long PROBE_MILLIS = 250;

    private final SystemServers servers;
    private final LongPredicate isExcluded;
    private final RunContext run;
    private final List<Period> periods = new ArrayList<>();
    private Set<Link> badLinks = Set.of();
    private Set<Link> cutLinks = Set.of();
    private boolean isClaimSuspended;
    private boolean isRecording;
    private List<Long> healthy = List.of();
    private long since;

    /** Records nothing yet. {@code isExcluded} selects further servers that do not count as healthy. */
    MajorityMonitor(SystemServers servers, LongPredicate isExcluded, RunContext run) {
        this.servers = servers;
        this.isExcluded = isExcluded;
        this.run = run;
    }

    /** Servers also stop and become ready between the steps of the schedule, so they are polled. */
    synchronized void start() {
        isRecording = true;
        var threads = Executors.newScheduledThreadPool(
                2, Thread.ofPlatform().name("majority").daemon().factory());
        run.temp().atEnd(threads::shutdownNow);
        var _ = threads.scheduleWithFixedDelay(this::sample, 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
        var _ = threads.scheduleWithFixedDelay(
                () -> servers.table().active().stream()
                        .filter(id -> !servers.wasReady(id))
                        .forEach(servers::whyNotReady),
                0,
                PROBE_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private synchronized void sample() {
        List<Long> now =
                servers.healthy().stream().filter(id -> !isExcluded.test(id)).toList();
        if (!now.equals(healthy)) {
            endPeriod();
            healthy = now;
        }
    }

    /** Begins a new period, because each step may need a failover of its own. Faults of clients and clocks suspend the claim. */
    synchronized void update(ActiveFaults active) {
        endPeriod();
        badLinks = servers.ids().stream()
                .flatMap(from ->
                        servers.ids().stream().filter(to -> !to.equals(from)).map(to -> new Link(from, to)))
                .filter(link -> !active.conditions(link).isEmpty()
                        || active.cuts().stream().anyMatch(cut -> cut.links().contains(link)))
                .collect(Collectors.toSet());
        cutLinks = active.cuts().stream()
                .filter(cut -> cut.every().isZero())
                .flatMap(cut -> cut.links().stream())
                .collect(Collectors.toSet());
        isClaimSuspended = active.of(Fault.class).stream()
                .map(Step::fault)
                .anyMatch(fault -> fault instanceof Fault.ClientLinks
                        || fault instanceof Fault.Silence
                        || ProcessNemesis.isOfClocks(fault));
    }

    synchronized void stop() {
        endPeriod();
        isRecording = false;
    }

    synchronized List<Period> periods() {
        return List.copyOf(periods);
    }

    private void endPeriod() {
        long now = run.timer().now();
        List<Long> connected = largestClique(healthy, badLinks);
        if (isRecording
                && !isClaimSuspended
                && 2 * connected.size() > servers.ids().size()) {
            periods.add(new Period(since, now, names(id -> !connected.contains(id)), names(this::isCutOff)));
        }
        since = now;
    }

    private List<String> names(LongPredicate condition) {
        return servers.ids().stream()
                .filter(condition::test)
                .map(id -> servers.place(id).name())
                .toList();
    }

    private boolean isCutOff(long id) {
        long reached = healthy.stream()
                .filter(other -> other != id
                        && !cutLinks.contains(new Link(id, other))
                        && !cutLinks.contains(new Link(other, id)))
                .count();
        return 2 * (reached + 1) <= servers.ids().size();
    }

    /** The most servers that all reach each other in both directions. */
    static List<Long> largestClique(List<Long> ids, Set<Link> badLinks) {
        return IntStream.range(0, 1 << ids.size())
                .mapToObj(bits -> ids.stream()
                        .filter(id -> ((bits >> ids.indexOf(id)) & 1) == 1)
                        .toList())
                .filter(some ->
                        badLinks.stream().noneMatch(link -> some.contains(link.from()) && some.contains(link.to())))
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
    }
}
