package io.raftkv.jepsen.etcd;

import io.raftkv.jepsen.checker.DurabilityChecker;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.node.internal.RequestKinds;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.real.RealProbe;
import io.raftkv.jepsen.real.RunContext;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Workload;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Reaches servers with etcd's API after the faults. */
final class EtcdProbe extends RealProbe {

    /** A workload draws its operations at random, and few compare-and-swaps succeed even without faults. */
    private static final int OPERATIONS_PER_RETRY = 20;

    private final EtcdMembers members;
    private final Workload workload;
    private final EtcdClient reader;
    private final List<Long> ids;
    private Optional<Finding> durability = Optional.empty();

    /** {@code reader} has a connection to each present member, in their order. */
    EtcdProbe(RunContext run, EtcdMembers members, Workload workload, EtcdClient reader) {
        super(run, members.servers().table());
        this.members = members;
        this.workload = workload;
        this.reader = reader;
        this.ids = members.servers().ids();
    }

    @Override
    public Duty duty() {
        return Duty.PROMISED_BY_ALL;
    }

    @Override
    public History history() {
        return run.recorder().history();
    }

    @Override
    public List<String> servers() {
        return ids.stream().map(id -> members.servers().place(id).name()).toList();
    }

    @Override
    public String whyUnsettled() {
        return members.disagreement();
    }

    /** A workload's final reads may depend on those before them, so each is repeated by itself. */
    @Override
    public Reads readFinally() {
        for (Attempt read : workload.finalReads()) {
            if (!await(() -> reader.attempt(read) == EventType.OK)) {
                return unanswered(read);
            }
        }
        for (Attempt read : workload.readBack()) {
            for (String server : servers()) {
                if (!await(() -> reader.attempt(read, servers().indexOf(server)) == EventType.OK)) {
                    var others = new HashSet<>(servers());
                    others.remove(server);
                    return new Reads(others, unanswered(read).error());
                }
            }
        }
        durability =
                workload.data().map(data -> Examination.checked(new DurabilityChecker(data, servers()), history()));
        return new Reads(Set.copyOf(servers()), "");
    }

    private boolean await(BooleanSupplier isAnswered) {
        return Poll.untilPasses(
                        limits().limit(), this::isBusy, () -> isAnswered.getAsBoolean() ? "" : "not yet", line -> {})
                .isEmpty();
    }

    private Reads unanswered(Attempt read) {
        return new Reads(Set.of(), ", where a " + read.function() + " kept failing" + Examination.lastError(history()));
    }

    /** The finding about acknowledged writes, if the workload has one and the final reads have succeeded. */
    Optional<Finding> durability() {
        return durability;
    }

    /** The other workloads have rare requests, which only a whole campaign can require. */
    @Override
    public Kinds kinds() {
        return workload.data().isPresent() ? new RequestKinds(history(), List.of()).summary() : Kinds.NONE;
    }

    @Override
    public void retry(String kind, String server) {
        for (int i = 0; i < OPERATIONS_PER_RETRY; i++) {
            reader.performNext();
        }
    }

    @Override
    public Supplier<String> writeTo(String server) {
        return () -> members.refusalOf(ids.get(servers().indexOf(server)));
    }
}
