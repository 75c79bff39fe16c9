package io.raftkv.server.mvcc;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Answers Range requests. The response contains the number of keys in the entire interval, so the keys after the limit
 * are counted, too, unless {@link KeyCounter} knows their number. Values are read only for keys that can be part of the
 * response.
 *
 * @param cursor of the view, over {@link Space#KEYS}
 * @param revision the store's current revision for this reader
 * @param compactedRevision the lowest readable revision
 * @param counter uses the same view
 */
public record RangeReader(ReadView view, Cursor cursor, long revision, long compactedRevision, KeyCounter counter)
        implements TxnRunner.Source {

    @Override
    public KeyScan scan(Interval interval, long at) {
        return new KeyScan(cursor, interval, at, counter.ranges());
    }

    /**
     * The response to a request, without a header. It is incomplete if {@code answer} is no
     * longer wanted.
     *
     * @throws KvException if the requested revision cannot be read, or the sort option is unknown
     */
    @Override
    public RangeResponse.Builder range(RangeRequest request, ResponseSize answer) throws KvException {
        check(request, revision, compactedRevision);
        long readRevision = request.getRevision() <= 0 ? revision : request.getRevision();
        var interval = new Interval(request.getKey(), request.getRangeEnd());
        var keys = scan(interval, readRevision);
        if (interval.isSingleKey()) {
            return ofSingleKey(keys.next() ? version(keys, request).withValue(view) : null, request, answer);
        }
        if (request.getCountOnly()) {
            return RangeResponse.newBuilder().setCount(counter.count(interval, readRevision));
        }
        return RangeOrder.isKeyOrder(request)
                ? page(keys, interval, readRevision, request, answer)
                : filteredAndSorted(keys, request, answer);
    }

    /**
     * The response to a request for one key that has passed {@link #check}; {@code stored} is null if it is missing.
     */
    public static RangeResponse.Builder ofSingleKey(
            @Nullable StoredVersion stored, RangeRequest request, ResponseSize answer) {
        var response = RangeResponse.newBuilder().setCount(stored == null ? 0 : 1);
        if (stored != null && !request.getCountOnly() && RangeOrder.passesFilters(request, stored)) {
            StoredVersion version = needsValue(request) ? stored : stored.withoutValue();
            if (answer.add(version)) {
                response.addKvs(pair(version, request));
            }
        }
        return response;
    }

    /**
     * Refuses a request with an unreadable revision or an unknown sort option. A revision of 0 or less means the
     * current one.
     */
    public static void check(RangeRequest request, long revision, long compactedRevision) throws KvException {
        checkRevision(request.getRevision(), revision, compactedRevision);
        RangeOrder.check(request);
    }

    /** Refuses a revision that cannot be read. */
    public static void checkRevision(long asked, long revision, long compactedRevision) throws KvException {
        if (asked > revision) {
            throw new KvException(KvError.FUTURE_REVISION);
        }
        if (asked > 0 && asked < compactedRevision) {
            throw new KvException(KvError.COMPACTED);
        }
    }

    /**
     * The keys in ascending order. Counts those after the limit only if their number is not known from an earlier
     * page.
     */
    private RangeResponse.Builder page(
            KeyScan keys, Interval interval, long readRevision, RangeRequest request, ResponseSize answer) {
        long limit = request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
        var versions = new ArrayList<StoredVersion>();
        while (versions.size() < limit && keys.next()) {
            versions.add(version(keys, request));
            if (!answer.add(versions.getLast())) {
                return RangeResponse.newBuilder();
            }
        }
        var response = pairs(versions, request);
        long inPage = versions.size();
        long count = inPage;
        if (inPage == limit) {
            var rest =
                    interval.after(response.getKvs(response.getKvsCount() - 1).getKey());
            count = counter.count(interval, readRevision, inPage, rest);
        }
        return response.setCount(count).setMore(count > inPage);
    }

    /**
     * The first part of the response to a request. A part ends when its pairs take {@code enoughBytes}, and contains at
     * least one pair if there is any. Keys after the limit are counted only for the last part. If the request has a
     * sort target, the pairs of each part are sorted by themselves, as in etcd.
     *
     * @throws KvException if the requested revision cannot be read, or the request cannot be answered in parts
     */
    public RangePart part(RangeRequest request, long enoughBytes, ResponseSize answer) throws KvException {
        RangeOrder.checkForParts(request);
        if (request.getCountOnly()) {
            return new RangePart(range(request, answer).build(), revision, null);
        }
        check(request, revision, compactedRevision);
        long readRevision = request.getRevision() <= 0 ? revision : request.getRevision();
        long limit = request.getLimit() <= 0 ? Long.MAX_VALUE : request.getLimit();
        var interval = new Interval(request.getKey(), request.getRangeEnd());
        var keys = scan(interval, readRevision);
        var versions = new ArrayList<StoredVersion>();
        long bytes = 0;
        boolean hasMore = keys.next();
        while (hasMore && versions.size() < limit && bytes < enoughBytes && answer.isWanted()) {
            StoredVersion version = version(keys, request);
            answer.add(version);
            versions.add(version);
            bytes += ResponseSize.sizeOf(version);
            hasMore = keys.next();
        }
        if (!hasMore) {
            var last = pairs(versions, request).setCount(versions.size());
            return new RangePart(last.build(), revision, null);
        }
        var rest = interval.after(VersionKey.userKey(versions.getLast().key()));
        if (versions.size() == limit) {
            long count = counter.count(interval, readRevision, versions.size(), rest);
            var last = pairs(versions, request).setMore(true).setCount(count);
            return new RangePart(last.build(), revision, null);
        }
        var next = request.toBuilder()
                .setKey(rest.key())
                .setRevision(readRevision)
                .setLimit(request.getLimit() <= 0 ? 0 : limit - versions.size());
        return new RangePart(pairs(versions, request).build(), revision, next.build());
    }

    private RangeResponse.Builder pairs(List<StoredVersion> versions, RangeRequest request) {
        versions.replaceAll(version -> version.withValue(view));
        if (request.getSortTarget() != RangeRequest.SortTarget.KEY) {
            versions.sort(RangeOrder.of(request));
        }
        var response = RangeResponse.newBuilder();
        versions.forEach(version -> response.addKvs(pair(version, request)));
        return response;
    }

    private RangeResponse.Builder filteredAndSorted(KeyScan keys, RangeRequest request, ResponseSize answer) {
        var selected = new SelectedVersions(request, answer);
        long count = 0;
        while (answer.isWanted() && keys.next()) {
            count++;
            StoredVersion version = version(keys, request);
            if (RangeOrder.passesFilters(request, version)) {
                selected.add(
                        request.getSortTarget() == RangeRequest.SortTarget.VALUE ? version.withValue(view) : version);
            }
        }
        var response = answer.isWanted() ? pairs(selected.take(), request) : RangeResponse.newBuilder();
        return response.setCount(count).setMore(selected.hasMore());
    }

    /** The current version of a scan, with its value only if that is needed. */
    private static StoredVersion version(KeyScan keys, RangeRequest request) {
        return needsValue(request) ? keys.version() : keys.versionWithoutValue();
    }

    private static boolean needsValue(RangeRequest request) {
        return !request.getKeysOnly() || request.getSortTarget() == RangeRequest.SortTarget.VALUE;
    }

    private static KeyValue pair(StoredVersion version, RangeRequest request) {
        return request.getKeysOnly() ? version.toKeyValueWithoutValue() : version.toKeyValue();
    }

    /**
     * A part of the response to a Range request.
     *
     * @param response the pairs of this part, without a header. If it is the last part, also whether there are more keys
     *     after the limit, and the number of keys from the beginning of this part
     * @param revision the store's revision when this part was read
     * @param rest the request for the remaining parts, at the same revision; null if this is the last part
     */
    public record RangePart(
            RangeResponse response, long revision, @Nullable RangeRequest rest) {}

    /**
     * Selects the versions for the response to a sorted or filtered Range: the first ones in the requested order. Never
     * holds more versions in memory than the limit of the request.
     */
    private static final class SelectedVersions {
        private final PriorityQueue<StoredVersion> lastFirst;
        private final long limit;
        private final ResponseSize answer;
        private long found;
        private long bytes;
        private long bytesTaken;

        SelectedVersions(RangeRequest request, ResponseSize answer) {
            this.lastFirst = new PriorityQueue<>(RangeOrder.of(request).reversed());
            this.limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
            this.answer = answer;
        }

        void add(StoredVersion version) {
            found++;
            lastFirst.add(version);
            bytes += ResponseSize.sizeOf(version);
            if (lastFirst.size() > limit) {
                bytes -= ResponseSize.sizeOf(lastFirst.remove());
            }
            if (bytes > bytesTaken) {
                answer.add(bytes - bytesTaken);
                bytesTaken = bytes;
            }
        }

        /** Whether the limit left out some versions. */
        boolean hasMore() {
            return found > limit;
        }

        /** Removes and returns the versions in the requested order. */
        List<StoredVersion> take() {
            List<StoredVersion> sorted = new ArrayList<>(lastFirst.size());
            while (!lastFirst.isEmpty()) {
                sorted.add(lastFirst.remove());
            }
            Collections.reverse(sorted);
            return sorted;
        }
    }
}
