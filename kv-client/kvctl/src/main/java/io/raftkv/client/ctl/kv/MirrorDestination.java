package io.raftkv.client.ctl.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.Compare;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.Header;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.Op;
import io.raftkv.client.OutcomeUnknownException;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.TxnResult;
import io.raftkv.client.UnavailableException;
import io.raftkv.client.ctl.command.LostException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes the transactions of a {@link Mirror} in their order, and repeats each until it is answered. For use by one thread.
 *
 * <p>A server that hangs may execute an unanswered transaction much later, and so undo the ones that followed it. Each is
 * therefore fenced: it has the condition that some existing key, the <i>fence</i>, still has its last revision. If no answer comes,
 * that key is written again with the same value before anything else, and the condition is false for ever. This needs no key of
 * its own, and works with an etcd, too.
 */
final class MirrorDestination {
    /** With more candidates for the fence, deletions make it less often necessary to read new ones. */
    private static final int MAX_CANDIDATES = 100;

    /** After so many fences that others have changed, a transaction is sent without one. */
    private static final int MAX_BROKEN_FENCES = 3;

    /** Waits before the next attempt. */
    interface Pause {
        void await() throws InterruptedException;
    }

    private final Function<Get, GetResult> reads;
    private final Function<Txn, TxnResult> writes;
    private final KeyRange copies;
    private final Pause pause;
    private final Consumer<String> warnings;

    /** Keys that exist, with their last revisions. The last one is the next fence. */
    private final SequencedMap<ByteString, Long> candidates = new LinkedHashMap<>();

    /** The condition of a transaction without an answer, until it is known to be false. */
    private @Nullable Compare inDoubt;

    private @Nullable Header lastAnswer;

    /** @param warnings receives lines for the user */
    MirrorDestination(
            Function<Get, GetResult> reads,
            Function<Txn, TxnResult> writes,
            KeyRange copies,
            Pause pause,
            Consumer<String> warnings) {
        this.reads = reads;
        this.writes = writes;
        this.copies = copies;
        this.pause = pause;
        this.warnings = warnings;
    }

    /**
     * Executes puts and deletions of single keys.
     *
     * @throws LostException if the destination was replaced or restored, and so lacks earlier copies
     */
    void commit(List<Op> operations) throws InterruptedException {
        boolean hasWaited = false;
        int brokenFences = 0;
        while (true) {
            try {
                endDoubt();
                if (brokenFences < MAX_BROKEN_FENCES ? attempt(operations) : writeWithoutFence(List.of(), operations)) {
                    break;
                }
                brokenFences++;
            } catch (OutcomeUnknownException | UnavailableException noAnswer) {
                if (!hasWaited) {
                    warnings.accept("waiting for the destination: " + noAnswer.getMessage());
                }
                hasWaited = true;
                pause.await();
            }
        }
        if (hasWaited) {
            warnings.accept("the destination answers again");
        }
    }

    private void endDoubt() {
        if (inDoubt != null) {
            write(Txn.when(inDoubt).then(Put.of(inDoubt.key(), ByteString.EMPTY).keeping(Put.Kept.BOTH)));
            inDoubt = null;
        }
    }

    /** Returns false if a condition was false, so that nothing was written. */
    private boolean attempt(List<Op> operations) {
        boolean isOwn = !candidates.isEmpty();
        if (candidates.isEmpty()) {
            // Some may belong to other programs. The oldest is the least likely to change.
            read(Get.of(copies).limit(MAX_CANDIDATES)).pairs().stream()
                    .sorted(Comparator.comparingLong(KeyValue::modRevision).reversed())
                    .forEach(pair -> candidates.put(pair.key(), pair.modRevision()));
        }
        if (candidates.isEmpty()) {
            // The absence of a key is a weaker condition than a fence, because it can become true again.
            var firstPut = operations.stream()
                    .filter(Put.class::isInstance)
                    .map(Put.class::cast)
                    .findFirst();
            return firstPut.isEmpty()
                    || writeWithoutFence(List.of(Compare.absent(firstPut.get().key())), operations);
        }
        var fence = candidates.lastEntry();
        var unchanged = Compare.modRevisionEquals(fence.getKey(), fence.getValue());
        try {
            if (write(new Txn(List.of(unchanged), operations, List.of()))) {
                return true;
            }
        } catch (OutcomeUnknownException noAnswer) {
            inDoubt = unchanged;
            throw noAnswer;
        }
        var now = read(Get.of(fence.getKey())).first();
        if (now != null && now.modRevision() < fence.getValue()) {
            throw restored();
        } else if (isOwn) {
            warnings.accept(
                    "another program writes to the destination, or it was restored; the copies may differ from the source");
        }
        return false;
    }

    private boolean writeWithoutFence(List<Compare> conditions, List<Op> operations) {
        try {
            return write(new Txn(conditions, operations, List.of()));
        } catch (OutcomeUnknownException noAnswer) {
            warnings.accept(
                    "a write got no answer, and may be executed after later ones; restart the server that has not"
                            + " answered, and compare the keys before you switch");
            throw noAnswer;
        }
    }

    private GetResult read(Get get) {
        GetResult result = reads.apply(get.content(Get.Content.KEYS));
        requireSameHistory(result.header());
        return result;
    }

    /** Returns whether the condition was true, and keeps the candidates up to date. */
    private boolean write(Txn txn) {
        TxnResult result = writes.apply(txn);
        requireSameHistory(result.header());
        if (!result.succeeded()) {
            candidates.clear();
            return false;
        }
        for (Op operation : txn.success()) {
            if (operation instanceof Put put) {
                candidates.putLast(put.key(), result.header().revision());
            } else if (operation instanceof Delete delete) {
                candidates.remove(delete.range().key());
            }
        }
        while (candidates.size() > MAX_CANDIDATES) {
            candidates.pollFirstEntry();
        }
        return true;
    }

    private void requireSameHistory(Header answer) {
        if (lastAnswer != null
                && (answer.clusterId() != lastAnswer.clusterId() || answer.revision() < lastAnswer.revision())) {
            throw restored();
        }
        lastAnswer = answer;
    }

    private static LostException restored() {
        return new LostException(
                "the destination was replaced or restored, and may lack earlier copies: delete those that it"
                        + " has, then run make-mirror again without --rev");
    }
}
