package io.raftkv.server.mvcc;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Selects the versions for the response to a sorted or filtered Range: the first ones in the requested order. Never
 * holds more versions in memory than the limit of the request.
 */
final class SelectedVersions {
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
