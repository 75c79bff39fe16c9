package io.raftkv.client.ctl.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.Compare;
import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.Op;
import io.raftkv.client.OutcomeUnknownException;
import io.raftkv.client.Put;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.Txn;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.internal.ControlCharacters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes back the keys that were deleted or changed between two revisions. Each write is conditional on the key's
 * revision, so it never replaces a later write, and an interrupted run can be repeated. The memory that it needs does
 * not depend on the number of keys. For use by one thread.
 */
final class Undo {

    /** What happens to a key that differs between the two revisions. */
    enum Outcome {
        /** The key gets its former value and lease. */
        RESTORED,
        /** The key already has its former value and lease. */
        ALREADY_RESTORED,
        /** The key did not exist at the first revision, and is kept. */
        CREATED,
        /** The key was written or deleted after the second revision, and is left as it is. */
        CHANGED_LATER,
        /** Its former lease has ended. Without the lease, the key would stay forever, so it is not written. */
        LEASE_ENDED,
        /** The pair fitted into a put, but does not fit into a transaction. */
        TOO_LARGE
    }

    /** Whether the keys are written. */
    enum Mode {
        WRITE,
        DRY_RUN
    }

    /** @param modRevision that of the key at the second revision, 0 if it did not exist */
    private record Change(ByteString key, long modRevision) {}

    private record Write(Change change, KeyValue former) {
        /** The key is sent twice. */
        long bytes() {
            return 2L * former.key().size() + former.value().size();
        }
    }

    /** The sizes of values are unknown before they are read. Two versions of so many of the largest fit into the heap. */
    static final int KEYS_PER_BATCH = 32;

    /** Below the default limit for a request, which is 1.5 MiB. */
    private static final int BYTES_PER_TXN = 1 << 20;

    private static final int MAX_LOST_ANSWERS = 5;
    static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    private final KvClient client;
    private final long revision;
    private final long until;
    private final Mode mode;
    private final BiConsumer<ByteString, Outcome> listener;
    private final Map<Long, Boolean> leaseExists = new HashMap<>();

    /** Shrinks if the server has lower limits than the defaults. */
    private int batchSize = KEYS_PER_BATCH;

    /** The number of consecutive writes without an answer. */
    private int lostAnswers;

    /**
     * An undo of the changes after {@code revision}, up to and including {@code until}.
     *
     * @param listener is called once for each key that differs between these revisions
     */
    Undo(KvClient client, long revision, long until, Mode mode, BiConsumer<ByteString, Outcome> listener) {
        this.client = client;
        this.revision = revision;
        this.until = until;
        this.mode = mode;
        this.listener = listener;
    }

    /** Handles all keys of a range, which must not be a single key. */
    void run(KeyRange range) {
        var before = new Keys(range, revision);
        var after = new Keys(range, until);
        var changes = new ArrayList<Change>();
        while (before.hasNext() || after.hasNext()) {
            int order = !before.hasNext() ? 1 : !after.hasNext() ? -1 : KEY_ORDER.compare(before.key(), after.key());
            if (order > 0) {
                listener.accept(after.next().key(), Outcome.CREATED);
                continue;
            }
            var former = before.next();
            long modRevision = order == 0 ? after.next().modRevision() : 0;
            if (modRevision != former.modRevision()) {
                changes.add(new Change(former.key(), modRevision));
            }
            if (changes.size() >= batchSize) {
                settle(changes);
            }
        }
        settle(changes);
    }

    /** Works until all changes have an outcome, and so have been removed from the list. */
    private void settle(List<Change> open) {
        while (!open.isEmpty()) {
            var batch = List.copyOf(open.subList(0, Math.min(batchSize, open.size())));
            try {
                attempt(batch, open);
                lostAnswers = 0;
            } catch (OutcomeUnknownException unknown) {
                // The next attempt finds out whether the write has happened.
                if (++lostAnswers == MAX_LOST_ANSWERS) {
                    throw unknown;
                }
            } catch (RequestRefusedException refused) {
                var reason = refused.getMessage();
                if (reason.contains("lease not found") && leaseExists.containsValue(true)) {
                    leaseExists.clear();
                } else if (isBeyondLimit(reason) && batch.size() > 1) {
                    batchSize = batch.size() / 2;
                } else if (isBeyondLimit(reason) && !reason.contains("response")) {
                    finish(batch.getFirst(), Outcome.TOO_LARGE, open);
                    batchSize = KEYS_PER_BATCH;
                } else if (refused.code().equals("PERMISSION_DENIED") && batch.size() > 1) {
                    batchSize = 1; // to find the key
                } else if (refused.code().equals("PERMISSION_DENIED")) {
                    throw new LostException(reason + " for the key "
                            + ControlCharacters.escape(batch.getFirst().key())
                            + ", or for another key with its former lease");
                } else {
                    throw refused;
                }
            }
        }
    }

    private static boolean isBeyondLimit(String reason) {
        return reason.contains("too many operations") || reason.contains("too large") || reason.contains("larger than");
    }

    /** If a key changes meanwhile, the keys of its transaction stay open. */
    private void attempt(List<Change> batch, List<Change> open) {
        var former = read(batch, revision);
        var current = read(batch, 0);
        var writes = new ArrayList<Write>();
        long bytes = 0;
        for (int i = 0; i < batch.size(); i++) {
            var write =
                    new Write(batch.get(i), Objects.requireNonNull(former.get(i).first()));
            var outcome = judge(write, current.get(i).first());
            if (outcome != Outcome.RESTORED || mode == Mode.DRY_RUN) {
                finish(write.change(), outcome, open);
                continue;
            }
            if (bytes + write.bytes() > BYTES_PER_TXN) {
                commit(writes, open);
                bytes = 0;
            }
            writes.add(write);
            bytes += write.bytes();
        }
        commit(writes, open);
    }

    private List<GetResult> read(List<Change> batch, long at) {
        var gets = batch.stream().map(change -> Get.of(change.key()).atRevision(at));
        return client.txn(Txn.when().then(gets.toArray(Op[]::new))).results().stream()
                .map(GetResult.class::cast)
                .toList();
    }

    private Outcome judge(Write write, @Nullable KeyValue current) {
        var former = write.former();
        if (current != null
                && current.lease() == former.lease()
                && current.value().equals(former.value())) {
            return Outcome.ALREADY_RESTORED;
        }
        if ((current == null ? 0 : current.modRevision()) != write.change().modRevision()) {
            return Outcome.CHANGED_LATER;
        }
        return former.lease() == 0 || exists(former.lease()) ? Outcome.RESTORED : Outcome.LEASE_ENDED;
    }

    private boolean exists(long lease) {
        return leaseExists.computeIfAbsent(
                lease, id -> client.leases().timeToLive(id).remaining() != null);
    }

    /** Empties {@code writes}. */
    private void commit(List<Write> writes, List<Change> open) {
        if (writes.isEmpty()) {
            return;
        }
        var compares = writes.stream()
                .map(Write::change)
                .map(change -> Compare.modRevisionEquals(change.key(), change.modRevision()))
                .toList();
        var puts = writes.stream()
                .map(Write::former)
                .<Op>map(pair -> Put.of(pair.key(), pair.value()).lease(pair.lease()))
                .toList();
        if (client.txn(new Txn(compares, puts, List.of())).succeeded()) {
            writes.forEach(write -> finish(write.change(), Outcome.RESTORED, open));
        }
        writes.clear();
    }

    private void finish(Change change, Outcome outcome, List<Change> open) {
        open.remove(change);
        listener.accept(change.key(), outcome);
    }

    /** The keys of a range at one revision, in order and without their values. */
    private final class Keys {
        private final Deque<KeyValue> page = new ArrayDeque<>();
        private final Iterator<GetResult> pages;

        Keys(KeyRange range, long at) {
            pages = client.getInPages(Get.of(range).content(Get.Content.KEYS).atRevision(at))
                    .iterator();
        }

        boolean hasNext() {
            while (page.isEmpty() && pages.hasNext()) {
                page.addAll(pages.next().pairs());
            }
            return !page.isEmpty();
        }

        ByteString key() {
            return page.getFirst().key();
        }

        KeyValue next() {
            return page.removeFirst();
        }
    }
}
