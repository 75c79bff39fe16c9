package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;
import static io.raftkv.jepsen.sequence.library.CommandOrder.SMALL;
import static io.raftkv.jepsen.sequence.library.LibraryCluster.succeed;

import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import io.raftkv.raft.storage.StorageOptions;
import java.time.Duration;

/** Checks the space that the manual asks for, three times the state and twice the reserve, and then draws smaller disks. */
record SmallDisks(SequenceRun run, LibraryCluster cluster, Faults faults) {
    private static final int STATE_BYTES = 8 << 20;
    private static final int RESERVE_BYTES = 4 << 20;
    private static final long ENOUGH_BYTES = 3L * STATE_BYTES + 2 * RESERVE_BYTES;
    private static final int COMMAND_BYTES = 200 << 10;

    void shrink() throws Exception {
        cluster.storage = new StorageOptions(RESERVE_BYTES / 4, 1, RESERVE_BYTES);
        cluster.paddingBytes = STATE_BYTES;
        faults.crash();
        write(1);
        cluster.members().forEach(Member::makeDurable);
        for (Member member : cluster.members()) {
            VirtualTime.setCapacity(cluster.dataOf(member.id), ENOUGH_BYTES);
        }
    }

    /** The commands are larger than the free space, so only checkpoints under pressure let them all through. */
    void enough() throws Exception {
        write(3 * STATE_BYTES / COMMAND_BYTES);
        cluster.members()
                .forEach(member -> require(
                        member.refusals("log") == 0, member + " has refused a write on a disk that is large enough"));
        faults.snapshot();
        cluster.members().forEach(member -> until(member + " has no space for a checkpoint", member::makeDurable));
    }

    void tooSmall() throws Exception {
        for (Member member : cluster.members()) {
            int copies = member.state.partOnDisk().isPresent() ? 2 : 1;
            VirtualTime.setCapacity(
                    cluster.dataOf(member.id),
                    (long) copies * STATE_BYTES + run.random().nextInt(7 << 20, STATE_BYTES));
        }
        write(1);
        for (Member member : cluster.members()) {
            until(member + " has made a checkpoint without the space for it", () -> !member.makeDurable());
            require(
                    member.refusals("checkpoint") > 0
                            && !member.server.node().diskShortage().isEmpty(),
                    member + " does not report its shortage");
            succeed(
                    "a query on a full disk",
                    cluster.model.read(member.toString(), member.server::query, SMALL, SMALL));
        }
        Member leader = cluster.leader();
        until(leader + " lets its log take the space of the checkpoint", () -> {
            var _ = cluster.model.write(leader.toString(), leader.server::propose, COMMAND_BYTES, SMALL);
            return leader.refusals("log") > 0;
        });
        Member victim = run.pick(cluster.members());
        cluster.stop(victim);
        require(!victim.server.isSaved(), victim + " claims to have saved its state on a full disk");
        cluster.start(victim.id);
        for (Member member : cluster.byRole()) {
            VirtualTime.setCapacity(cluster.dataOf(member.id), ENOUGH_BYTES);
            until(
                    member + " still reports a shortage",
                    () -> member.server.node().diskShortage().isEmpty());
        }
    }

    private void write(int count) {
        Member leader = cluster.leader();
        for (int i = 0; i < count; i++) {
            succeed(
                    "a command on a small disk",
                    cluster.model.write(leader.toString(), leader.server::propose, COMMAND_BYTES, SMALL));
            VirtualTime.sleep(Duration.ofMillis(10));
        }
    }
}
