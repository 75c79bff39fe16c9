package io.raftkv.jepsen.workload;

import static io.raftkv.jepsen.workload.KvGenerator.ALL;
import static io.raftkv.jepsen.workload.KvGenerator.NEVER_REACHED;
import static io.raftkv.jepsen.workload.PlainMessage.bytes;

import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.StoreChecker;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.model.EtcdStore;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All requests about keys, watches, leases and alarms with all their options, on a few keys. Every answer must be the one
 * that the store of its revision gives, and the whole store must be linearizable.
 *
 * <p>Keys and values are bytes that need not be UTF-8; a history has one character for each byte. Leases never expire here,
 * because {@link LeaseWorkload} tests that.
 *
 * <p>Some requests go through the client library in the simulation, and as JSON to a real server of this project. etcd
 * may answer questions about leases from a stale state, so a linearizable read precedes them there.
 */
final class StoreWorkload implements Workload {
    /** Many, because whoever wants to compact less far, such as a nemesis, is refused. */
    private static final int REVISIONS_PER_COMPACTION = 200;

    /** Writes whose revision is this much older than the newest are assumed never to be answered. */
    private static final int IN_FLIGHT = 10;

    /** Only multiples of this revision are hashed, so that several members are asked for the same hash. */
    private static final int REVISIONS_PER_HASH = 128;

    /** The questions after a compaction, during which the compacted keys are written again. */
    private static final int FOLLOW_UPS = 8;

    /** One of so many requests about keys takes the {@link Store#otherFrontEnd}. */
    private static final int REQUESTS_PER_OTHER_FRONT_END = 8;

    /** The latest revision in an answer. */
    private long latest = 1;

    private long compacted = 1;

    /** How often clients will still ask about the revisions around the compacted one. */
    private int followUps;

    /** The revisions that no answered write has made, and that nobody has read yet. */
    private final TreeSet<Long> unexplained = new TreeSet<>();

    /** The page after the last one that was not the last of its interval; null before that. */
    private RangeRequest.@Nullable Builder nextPage;

    private final LeaseGenerator leases = new LeaseGenerator();
    private final AlarmGenerator alarms = new AlarmGenerator();
    private final KvGenerator requests = new KvGenerator(() -> latest, leases);
    private final SessionGenerator sessions = new SessionGenerator(requests);

    @Override
    public Attempt next(RandomGenerator random, int client) {
        // What is drawn here depends on earlier answers. The random numbers of later operations must not.
        var own = new SplittableRandom(random.nextLong());
        Attempt due = alarms.followUp(own);
        if (due != null) {
            return due;
        }
        if (own.nextInt(4) == 0 && !unexplained.isEmpty() && unexplained.first() < latest - IN_FLIGHT) {
            return explain(unexplained.first());
        }
        if (followUps == FOLLOW_UPS) { // at once, because only the newest revision is certainly not compacted further
            followUps--;
            return range(requests.range(own).setRevision(compacted));
        }
        if (followUps > 0 && own.nextBoolean()) {
            followUps--;
            return switch (own.nextInt(3)) {
                case 0 -> range(requests.range(own).setRevision(Math.max(1, compacted - own.nextInt(2))));
                case 1 -> hash(compacted + 1);
                default -> WatchGenerator.next(own, () -> compacted + own.nextInt(-1, 2));
            };
        }
        if (latest - compacted > REVISIONS_PER_COMPACTION && own.nextInt(20) == 0) {
            return compact(own);
        }
        return any(own);
    }

    private Attempt any(RandomGenerator random) {
        int choice = random.nextInt(100);
        if (choice < 84 && random.nextInt(REQUESTS_PER_OTHER_FRONT_END) == 0) {
            Attempt direct = ofKeys(choice, random);
            return new Attempt(
                    direct.function(),
                    direct.key(),
                    direct.value(),
                    store -> direct.action().apply(store.otherFrontEnd()));
        } else if (choice < 36) {
            return read(random);
        } else if (choice < 84) {
            return ofKeys(choice, random);
        } else if (choice < 90) {
            return sessions.next(random);
        } else if (choice < 93) {
            return WatchGenerator.next(random, () -> startOfWatch(random));
        } else if (choice < 96) {
            return leases.change(random);
        } else if (choice < 98) {
            return leases.query(random);
        } else if (choice < 99) {
            return alarms.next(random);
        }
        return switch (random.nextInt(8)) {
            case 0 -> compact(random.nextBoolean() ? compacted : NEVER_REACHED, random);
            case 1, 2, 3 -> hash(random);
            default -> StoreAttempts.of("Txn", requests.malformed(random), Store::txn);
        };
    }

    /** A request that every front end offers. */
    private Attempt ofKeys(int choice, RandomGenerator random) {
        if (choice < 36) {
            var range = requests.range(random);
            return range(random.nextInt(4) == 0 ? range.setRevision(oldRevision(random)) : range);
        } else if (choice < 53) {
            return StoreAttempts.of("Put", requests.put(random), Store::put);
        } else if (choice < 59) {
            return StoreAttempts.of("DeleteRange", KvGenerator.delete(random), Store::deleteRange);
        }
        return StoreAttempts.of("Txn", requests.transaction(random), Store::txn);
    }

    private Attempt read(RandomGenerator random) {
        if (random.nextInt(8) == 0 && nextPage != null) {
            return range(nextPage);
        }
        boolean isStreamed = random.nextInt(10) == 0;
        var range = isStreamed ? KvGenerator.plainRange(random) : requests.range(random);
        if (random.nextInt(4) == 0) {
            range.setRevision(oldRevision(random));
        }
        return isStreamed
                ? StoreAttempts.of("Range", range.build(), Map.of("streamed", true), StoreWorkload::streamed)
                : range(range);
    }

    private static Attempt range(RangeRequest.Builder request) {
        return StoreAttempts.of("Range", request.build(), Store::range);
    }

    /** Merged, the parts of a stream must be the answer to a single request. */
    private static CompletableFuture<RangeResponse> streamed(Store store, RangeRequest request) {
        return store.rangeStream(request).thenApply(parts -> {
            var whole = RangeResponse.newBuilder();
            parts.forEach(whole::mergeFrom);
            return whole.build();
        });
    }

    /** Shows which write without an answer has made a revision. */
    private static Attempt explain(long revision) {
        return range(RangeRequest.newBuilder()
                .setKey(bytes(ALL))
                .setRangeEnd(bytes(ALL))
                .setRevision(revision));
    }

    private Attempt hash(RandomGenerator random) {
        return hash(random.nextInt(4) == 0 ? 0 : Math.max(compacted + 1, latest - latest % REVISIONS_PER_HASH));
    }

    private static Attempt hash(long revision) {
        return StoreAttempts.of(
                "HashKV", HashKVRequest.newBuilder().setRevision(revision).build(), Store::hashKv);
    }

    /** Compacts, but keeps the revisions that nobody has read yet. */
    private Attempt compact(RandomGenerator random) {
        long highest = unexplained.isEmpty() ? latest : unexplained.first();
        long revision = Math.max(compacted, highest - (random.nextBoolean() ? 0 : random.nextInt(KvGenerator.RECENT)));
        return random.nextBoolean() ? compact(revision, random) : compactBeforeAnOlderOne(revision, random);
    }

    /** A second compaction follows at once. Its answer does not matter, because it must change nothing in the end. */
    private static Attempt compactBeforeAnOlderOne(long revision, RandomGenerator random) {
        var request = Etcd.compact(revision);
        long older = Math.max(1, revision - random.nextInt(1, KvGenerator.RECENT));
        return StoreAttempts.of("Compact", request, Map.of("followedBy", older), (store, first) -> {
            var answer = store.compact(first);
            var _ = store.compact(first.toBuilder().setRevision(older).build());
            return answer;
        });
    }

    private static Attempt compact(long revision, RandomGenerator random) {
        var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(random.nextBoolean());
        return StoreAttempts.of("Compact", request.build(), Store::compact);
    }

    /** A revision that can be read or not, mostly near the border between both. */
    private long oldRevision(RandomGenerator random) {
        return switch (random.nextInt(6)) {
            case 0 -> Math.max(1, compacted - 1);
            case 1 -> compacted;
            case 2 -> latest;
            case 3 -> latest + 1;
            default -> requests.recent(random);
        };
    }

    /** Few watches start long ago, because their many events take time. */
    private long startOfWatch(RandomGenerator random) {
        int choice = random.nextInt(30);
        if (choice < 8) {
            return 0;
        } else if (choice < 12) {
            return latest + random.nextInt(1, IN_FLIGHT);
        }
        return choice == 12 ? compacted + random.nextInt(-1, 2) : requests.recent(random);
    }

    @Override
    public void ended(int client, Attempt operation, @Nullable Answer answer) {
        var request = new EtcdMessage((Map<?, ?>) Objects.requireNonNull(operation.value()));
        var response = answer != null && answer.value() instanceof Map<?, ?> fields ? new EtcdMessage(fields) : null;
        leases.ended(operation.function(), request, response);
        if (operation.function().equals("Alarm")) {
            alarms.ended(request, response);
        }
        if (response == null) {
            return;
        }
        long revision = response.number("revision");
        for (; latest < revision; latest++) {
            unexplained.add(latest + 1);
        }
        if (EtcdStore.hasWritten(operation.function(), response)) {
            unexplained.remove(revision);
        }
        long asked = request.number("revision");
        if (operation.function().equals("Range")) {
            if (request.text("key").equals(ALL)) {
                unexplained.remove(asked);
            }
            requests.note(response);
            if (response.isSet("more") && !response.messages("kvs").isEmpty()) {
                nextPage = after(request, response);
            }
        } else if (operation.function().equals("Compact") && asked >= compacted && asked <= latest) {
            compacted = asked;
            followUps = FOLLOW_UPS;
        }
    }

    /** What a client asks for that reads an interval in pages. */
    private static RangeRequest.Builder after(EtcdMessage request, EtcdMessage page) {
        long asked = request.number("revision");
        return RangeRequest.newBuilder()
                .setKey(bytes(page.messages("kvs").getLast().text("key") + "\0"))
                .setRangeEnd(bytes(request.text("rangeEnd")))
                .setRevision(asked == 0 ? page.number("revision") : asked)
                .setLimit(request.number("limit"));
    }

    /**
     * Clears the alarms, and reads the store at each revision whose write is not known. Without these reads, a checker
     * would have to try all writes.
     */
    @Override
    public List<Attempt> finalReads() {
        return Stream.concat(alarms.clearAll(), unexplained.stream().map(StoreWorkload::explain))
                .toList();
    }

    @Override
    public Checker checker() {
        return new StoreChecker();
    }
}
