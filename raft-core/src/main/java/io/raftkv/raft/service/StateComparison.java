package io.raftkv.raft.service;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.internal.transport.proto.ClientProto.ChecksumRequest;
import io.raftkv.raft.internal.transport.proto.ClientProto.ChecksumResponse;
import io.raftkv.raft.internal.transport.proto.ClientProto.ComparisonReport;
import io.raftkv.raft.internal.transport.proto.RaftStatesGrpc;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.storage.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the states of the running members, and tells those that differ from a majority. Raft gives all servers the same commands, but
 * cannot notice a state that applies them differently. Nothing goes into the log.
 */
final class StateComparison {
    private static final Logger LOG = LoggerFactory.getLogger(StateComparison.class);

    /** The chosen index lies this far in the future, so that the request arrives before it is applied. */
    private static final Duration LEAD = Duration.ofMillis(500);

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration HANDOVER_PAUSE = Duration.ofSeconds(5);

    /** All members pause together for a comparison, so by default a large state is compared less often. */
    private static final long BYTES_PER_MINUTE = 4 << 20;

    private final Identity identity;
    private final StatePeers peers;
    private final StateService own;
    private final StoredStateMachine<?> machine;
    private final Counter differences;
    private final AtomicBoolean hasWarnedOfOmission = new AtomicBoolean();

    StateComparison(StatePeers peers, StateService own, StoredStateMachine<?> machine, MeterRegistry registry) {
        this.identity = peers.identity();
        this.peers = peers;
        this.own = own;
        this.machine = machine;
        this.differences = Counter.builder("raft.state.differences")
                .description("Comparisons in which the states of the members differed")
                .register(registry);
    }

    /** Compares after each interval, while this node leads; null for the default. */
    void repeat(RaftNode<?> node, @Nullable Duration interval) {
        node.addListener(RaftListener.whileLeader(term -> {
            while (true) {
                Thread.sleep(
                        interval != null
                                ? interval
                                : Duration.ofMinutes(1 + machine.checksummedBytes() / BYTES_PER_MINUTE));
                if (node.status().configuration().members().size() > 1) {
                    compare(node);
                }
            }
        }));
    }

    /** A silenced leader compares before it hands over. If all servers are silenced, nobody else would ever release them. */
    void compareIfSilenced(RaftNode<?> node) {
        node.addListener(RaftListener.whileLeader(term -> {
            while (machine.hasDiverged()) { // a transfer may fail
                try {
                    compare(node);
                } finally {
                    own.handOverIfDiverged();
                }
                Thread.sleep(HANDOVER_PAUSE);
            }
        }));
    }

    /** Blocks until all members have answered or failed, and reports a difference. */
    StateChecksums compare(RaftNode<?> node) throws InterruptedException {
        Configuration members = node.status().configuration();
        long before = machine.appliedIndex();
        Thread.sleep(LEAD);
        long now = machine.appliedIndex();
        var request = ChecksumRequest.newBuilder()
                .setClusterId(identity.clusterId())
                .setFromIndex(now + (now - before))
                .build();
        var calls = new ArrayList<>(
                peers.ask(peers.others(members), RaftStatesGrpc.getChecksumMethod(), request, ANSWER_TIMEOUT));
        calls.add(StatePeers.inBackground(() -> own.checksumFrom(request.getFromIndex())));
        List<ChecksumResponse> answers = StatePeers.answersOf(calls);
        answers.removeIf(answer -> !members.contains(answer.getServer()));
        List<ChecksumResponse> ofStates =
                answers.stream().filter(answer -> !answer.getOmitsState()).toList();
        boolean hasOnlySessions = ofStates.isEmpty() && !answers.isEmpty();
        StateChecksums result = atMostCommonIndex(hasOnlySessions ? answers : ofStates, members);
        tellMembers(result, answers, members, node.status().leader());
        if (hasOnlySessions && !result.differ()) {
            if (!hasWarnedOfOmission.getAndSet(true)) {
                LOG.warn(
                        "the members' states cannot be compared, because they are only in files; let the state's save method write a checksum of its data");
            }
            return new StateChecksums(result.index(), Map.of(), Set.copyOf(members.members()));
        }
        log(result);
        return result;
    }

    /** The leader is told first, because the others load its state unless it is silenced. */
    private void tellMembers(StateChecksums result, List<ChecksumResponse> answers, Configuration members, long leader)
            throws InterruptedException {
        var silencing = new Silencing(
                answers.stream()
                        .filter(answer -> answer.getIndex() == result.index())
                        .toList(),
                members.voters());
        tellEach(silencing, server -> server == leader, members);
        tellEach(silencing, server -> server != leader, members);
    }

    private void tellEach(Silencing silencing, LongPredicate receivers, Configuration members)
            throws InterruptedException {
        var calls = new ArrayList<Future<ComparisonReport>>();
        for (ChecksumResponse answer : silencing.answers()) {
            boolean isOutvoted = silencing.isOutvoted(answer);
            if (receivers.test(answer.getServer()) && (isOutvoted || silencing.isReleased(answer))) {
                calls.add(tell(answer, isOutvoted, members));
            }
        }
        var _ = StatePeers.answersOf(calls); // the next comparison repeats a report that was lost
    }

    private Future<ComparisonReport> tell(ChecksumResponse answer, boolean isOutvoted, Configuration members) {
        var report = ComparisonReport.newBuilder()
                .setClusterId(identity.clusterId())
                .setAnswer(answer)
                .setDiffers(isOutvoted)
                .setIsOutvoted(isOutvoted)
                .build();
        if (answer.getServer() == identity.serverId()) {
            return StatePeers.inBackground(() -> own.accept(report));
        }
        String address = Objects.requireNonNull(members.addresses().get(answer.getServer()));
        return peers.ask(List.of(address), RaftStatesGrpc.getReportMethod(), report, ANSWER_TIMEOUT)
                .getFirst();
    }

    private void log(StateChecksums result) {
        if (!result.notCompared().isEmpty()) {
            LOG.info(
                    "some states were not compared, because their servers are down or behind servers={}",
                    result.notCompared().stream().map(Long::toHexString).toList());
        }
        if (result.differ()) {
            differences.increment();
            LOG.error(
                    "the members have different states after the same commands. Check that apply and its results are deterministic, and that save"
                            + " writes equal states in the same order. A server that a majority outvotes loads the leader's state; replace any other that differs index={} checksums={}",
                    result.index(),
                    result.checksums().entrySet().stream()
                            .map(each -> Long.toHexString(each.getKey()) + "=" + Long.toHexString(each.getValue()))
                            .toList());
        }
    }

    private static StateChecksums atMostCommonIndex(List<ChecksumResponse> answers, Configuration members) {
        var byIndex = new TreeMap<Long, Map<Long, Long>>(Comparator.reverseOrder());
        answers.forEach(answer -> byIndex.computeIfAbsent(answer.getIndex(), index -> new TreeMap<>())
                .put(answer.getServer(), answer.getChecksum()));
        var most = byIndex.entrySet().stream()
                .max(Comparator.comparingInt(each -> each.getValue().size()))
                .orElse(Map.entry(0L, Map.of()));
        var others = new HashSet<>(members.members());
        others.removeAll(most.getValue().keySet());
        return new StateChecksums(most.getKey(), most.getValue(), others);
    }
}
