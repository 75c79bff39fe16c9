package io.raftkv.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link Get} that is read in several requests at one revision; see {@link KvClient#getInPages}.
 *
 * <p>Only the first request asks the server to filter and sort, because a server reads the entire range for each such
 * request. The later ones read the range in the order of its keys, and this class filters and sorts.
 */
final class RangePages implements Iterable<GetResult> {
    private static final int FIRST_PAIRS = 1_000;
    private static final int MAX_PAIRS = 20_000;

    /** The default limit for the operations of a transaction. */
    private static final int MAX_NAMED_KEYS = 128;

    private static final long SORT_BYTES = 64 << 20;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final KvClient client;
    private final Get get;
    private final PageSize size;

    /** Has the header and the count of the result. If the order is that of the keys, its pairs begin the result. */
    private final GetResult first;

    private RangePages(KvClient client, Get get, PageSize size, GetResult first) {
        this.client = client;
        this.get = get.revision() == 0 ? get.atRevision(first.header().revision()) : get;
        this.size = size;
        this.first = first;
    }

    static Iterable<GetResult> read(KvClient client, Get get) {
        if (get.range().end().isEmpty() || get.content() == Get.Content.COUNT) {
            return List.of(client.get(get));
        }
        var size = new PageSize(FIRST_PAIRS, MAX_PAIRS, client.requestTimeout());
        long limit = get.limit() == 0 ? FIRST_PAIRS : Math.min(get.limit(), FIRST_PAIRS);
        try {
            var first = client.get(get.limit(limit), options(limit));
            if (!first.more() || first.pairs().size() == get.limit()) {
                return List.of(first);
            }
            size.adaptTo(first.pairs());
            return new RangePages(client, get, size, first);
        } catch (KvException failure) {
            // If the first request cannot even connect, a second one would only double the wait.
            if (!PageSize.mayBeDueToSize(failure) || failure.code().equals("UNAVAILABLE")) {
                throw failure;
            }
            size.shrinkAfter(failure);
            var count = Get.of(get.range()).atRevision(get.revision()).consistency(get.consistency());
            return new RangePages(client, get, size, client.get(count.content(Get.Content.COUNT)));
        }
    }

    @Override
    public Iterator<GetResult> iterator() {
        boolean isKeyOrder = get.sortTarget() == Get.SortTarget.KEY && get.sortOrder() != Get.SortOrder.DESCEND;
        return new Limited(isKeyOrder ? new Scan(first.pairs(), get.content()) : new Sorted());
    }

    /** A single pair cannot be split, so it may have any size. */
    private static CallOptions options(long pairs) {
        return pairs == 1 ? CallOptions.DEFAULT : CallOptions.DEFAULT.withMaxInboundMessageSize(PageSize.MAX_BYTES);
    }

    /** Makes a request after the first one. A member that lacks the revision catches up for a linearizable read. */
    private GetResult continued(Get.Consistency consistency, Function<Get.Consistency, GetResult> request) {
        GetResult page;
        try {
            page = request.apply(consistency);
        } catch (RequestRefusedException refused) {
            if (refused.isCompactedRevision()) {
                throw new RequestRefusedException(
                        "revision " + get.revision() + " has been compacted while the range was being read, so the"
                                + " result is incomplete; read again, or keep more history",
                        refused.code(),
                        refused);
            }
            if (!refused.isFutureRevision()) {
                throw refused;
            }
            if (consistency == Get.Consistency.LINEARIZABLE) {
                throw replaced("it no longer has revision " + get.revision());
            }
            return continued(Get.Consistency.LINEARIZABLE, request);
        }
        if (page.header().clusterId() != first.header().clusterId()) {
            throw replaced(HistoryReplacedException.changedId(
                    first.header().clusterId(), page.header().clusterId()));
        }
        return page;
    }

    private static HistoryReplacedException replaced(String evidence) {
        return new HistoryReplacedException(evidence, "the result is incomplete, so read again");
    }

    /** The pairs that pass the filters, in the order of their keys. A page may be empty. */
    private final class Scan implements Iterator<List<KeyValue>> {
        private final Get.Content content;
        private List<KeyValue> alreadyRead;
        private @Nullable KeyRange rest;

        Scan(List<KeyValue> alreadyRead, Get.Content content) {
            this.content = content;
            this.alreadyRead = alreadyRead;
            this.rest = alreadyRead.isEmpty() ? get.range() : after(alreadyRead);
        }

        @Override
        public boolean hasNext() {
            return rest != null;
        }

        @Override
        public List<KeyValue> next() {
            if (rest == null) {
                throw new NoSuchElementException();
            }
            if (!alreadyRead.isEmpty()) {
                var pairs = alreadyRead;
                alreadyRead = List.of();
                return pairs;
            }
            var request = Get.of(rest).atRevision(get.revision()).content(content);
            var page = size.read(pairs -> continued(
                    get.consistency(),
                    consistency -> client.get(request.consistency(consistency).limit(pairs), options(pairs))));
            rest = page.more() ? after(page.pairs()) : null;
            return page.pairs().stream()
                    .filter(pair -> isWithin(pair.createRevision(), get.created())
                            && isWithin(pair.modRevision(), get.modified()))
                    .toList();
        }

        private KeyRange after(List<KeyValue> pairs) {
            return new KeyRange(pairs.getLast().key().concat(ZERO), get.range().end());
        }

        private static boolean isWithin(long revision, Get.Revisions allowed) {
            return revision >= allowed.first() && (allowed.last() == 0 || revision <= allowed.last());
        }
    }

    /** The pairs in any other order. Unless the order depends on the values, only the keys are read for sorting. */
    private final class Sorted implements Iterator<List<KeyValue>> {
        private final Get.Content scanned =
                get.sortTarget() == Get.SortTarget.VALUE ? Get.Content.PAIRS : Get.Content.KEYS;
        private final SortedPairs sorted =
                new SortedPairs(() -> new Scan(List.of(), scanned), get.sortTarget(), get.sortOrder(), SORT_BYTES);
        private final PageSize named = new PageSize(MAX_NAMED_KEYS, MAX_NAMED_KEYS, client.requestTimeout());
        private final List<KeyValue> waiting = new ArrayList<>();

        @Override
        public boolean hasNext() {
            return !waiting.isEmpty() || sorted.hasNext();
        }

        @Override
        public List<KeyValue> next() {
            long bytes = 0;
            while (waiting.size() < MAX_NAMED_KEYS && bytes < PageSize.TARGET_BYTES && sorted.hasNext()) {
                waiting.add(sorted.next());
                bytes += PageSize.bytes(waiting.getLast());
            }
            var page = scanned == get.content()
                    ? List.copyOf(waiting)
                    : scanned == Get.Content.KEYS ? withValues() : withoutValues();
            waiting.subList(0, page.size()).clear();
            return page;
        }

        /** The first of the waiting pairs, as many as fit into a page. */
        private List<KeyValue> withValues() {
            return waiting.isEmpty()
                    ? List.of()
                    : named.read(pairs -> continued(get.consistency(), consistency -> readNamed(pairs, consistency)))
                            .pairs();
        }

        private GetResult readNamed(long count, Get.Consistency consistency) {
            var gets = waiting.stream()
                    .limit(count)
                    .<Op>map(pair ->
                            Get.of(pair.key()).atRevision(get.revision()).consistency(consistency))
                    .toList();
            var answer = client.read(new Txn(List.of(), gets, List.of()), options(count));
            var pairs = answer.results().stream()
                    .flatMap(result -> ((GetResult) result).pairs().stream())
                    .toList();
            if (pairs.size() != gets.size()) {
                throw replaced("revision " + get.revision() + " now has other keys");
            }
            return new GetResult(answer.header(), pairs, false, pairs.size());
        }

        private List<KeyValue> withoutValues() {
            return waiting.stream()
                    .map(pair -> new KeyValue(
                            pair.key(),
                            ByteString.EMPTY,
                            pair.createRevision(),
                            pair.modRevision(),
                            pair.version(),
                            pair.lease()))
                    .toList();
        }
    }

    /** Applies the limit. It reads beyond the limit until it knows whether the limit leaves out a pair. */
    private final class Limited implements Iterator<GetResult> {
        private final Iterator<List<KeyValue>> pages;
        private long left = get.limit() == 0 ? Long.MAX_VALUE : get.limit();
        private boolean hasNext = true;

        Limited(Iterator<List<KeyValue>> pages) {
            this.pages = pages;
        }

        @Override
        public boolean hasNext() {
            return hasNext;
        }

        @Override
        public GetResult next() {
            if (!hasNext) {
                throw new NoSuchElementException();
            }
            var pairs = pages.next();
            if (pairs.size() > left) {
                hasNext = false;
                return new GetResult(first.header(), pairs.subList(0, (int) left), true, first.count());
            }
            left -= pairs.size();
            hasNext = pages.hasNext();
            return new GetResult(first.header(), pairs, hasNext, first.count());
        }
    }
}
