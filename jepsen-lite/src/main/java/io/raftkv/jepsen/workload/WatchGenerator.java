package io.raftkv.jepsen.workload;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest.FilterType;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Draws streams of up to three watches with all their options, of which the client may cancel one. */
final class WatchGenerator {
    /** The store counts from 0, so it must avoid the ids that the client has chosen. */
    private static final long FIRST_CHOSEN_ID = 1;

    private static final int MAX_WATCHES = 3;
    private static final long SHORTEST_MILLIS = 20;
    private static final long USUAL_MILLIS = 200;

    /** Long enough for a simulated server to report progress without being asked. */
    private static final long LONGEST_MILLIS = 700;

    private static final RangeRequest REVISION_OF_MEMBER =
            Etcd.get("nothing").toBuilder().setSerializable(true).build();

    private WatchGenerator() {}

    /** @param start draws the revision at which a watch starts */
    static Attempt next(RandomGenerator random, LongSupplier start) {
        var creates = new ArrayList<WatchCreateRequest>();
        for (int i = random.nextInt(MAX_WATCHES); i >= 0; i--) {
            // Watches that select the same events are often served together.
            var like = !creates.isEmpty() && random.nextInt(3) == 0 ? creates.getLast() : null;
            creates.add(create(random, like).setStartRevision(start.getAsLong()).build());
        }
        List<Long> cancelled = random.nextInt(3) == 0 ? List.of(chosenId(random)) : List.of();
        var time = Duration.ofMillis(
                random.nextLong(SHORTEST_MILLIS, random.nextInt(8) == 0 ? LONGEST_MILLIS : USUAL_MILLIS));
        var pause = random.nextInt(3) > 0 ? Duration.ZERO : time.dividedBy(random.nextInt(4, 16));
        var watching = new Watching(creates.getFirst(), time, pause, creates.subList(1, creates.size()), cancelled);
        return new Attempt(
                "Watch",
                null,
                Map.of("creates", creates.stream().map(PlainMessage::of).toList(), "cancels", cancelled),
                store -> store.range(REVISION_OF_MEMBER)
                        .thenCompose(before -> store.watch(watching)
                                .thenApply(
                                        responses -> answer(before.getHeader().getRevision(), responses))));
    }

    private static WatchCreateRequest.Builder create(RandomGenerator random, @Nullable WatchCreateRequest like) {
        var interval = KvGenerator.interval(random);
        var create = WatchCreateRequest.newBuilder()
                .setKey(like == null ? PlainMessage.bytes(interval.from()) : like.getKey())
                .setRangeEnd(like == null ? PlainMessage.bytes(interval.to()) : like.getRangeEnd())
                .setPrevKv(random.nextBoolean())
                .setFragment(random.nextInt(3) == 0)
                .setProgressNotify(random.nextBoolean())
                .setWatchId(random.nextBoolean() ? chosenId(random) : 0);
        for (FilterType filter : List.of(FilterType.NOPUT, FilterType.NODELETE)) {
            if (random.nextInt(4) == 0) {
                create.addFilters(filter);
            }
        }
        return create;
    }

    private static long chosenId(RandomGenerator random) {
        return FIRST_CHOSEN_ID + random.nextInt(MAX_WATCHES - 1);
    }

    private static Answer answer(long before, List<WatchResponse> responses) {
        long latest = before;
        for (WatchResponse response : responses) {
            latest = Math.max(latest, response.getHeader().getRevision());
            for (var event : response.getEventsList()) {
                latest = Math.max(latest, event.getKv().getModRevision());
            }
        }
        var plain = responses.stream().map(StoreAttempts::withRevision).toList();
        return new Answer(Map.of("before", before, "responses", plain, "revision", latest));
    }
}
