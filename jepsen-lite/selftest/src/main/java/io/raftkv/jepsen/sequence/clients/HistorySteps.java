package io.raftkv.jepsen.sequence.clients;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireRefusal;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireThrows;
import static io.raftkv.jepsen.workload.internal.Etcd.bytes;

import io.raftkv.client.Delete;
import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.Previous;
import io.raftkv.client.Watch;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.Watcher;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Compares watchers, mirrors, {@code history} and {@code undo} with reads at each revision. */
record HistorySteps(SequenceRun run, TestedStore store, KvClient client) {

    Map<String, SequenceRun.Step> steps() {
        return Map.of("watch", this::watch, "mirror", this::mirror, "history", this::history, "undo", this::undo);
    }

    private List<WatchEvent> eventsAfter(long revision, boolean withPrevious) {
        var events = new ArrayList<WatchEvent>();
        for (long at = revision + 1, last = store.revision(); at <= last; at++) {
            var before = store.pairs("k/", at - 1);
            var after = store.pairs("k/", at);
            for (String key : RandomRange.KEYS) {
                if (!Objects.equals(before.get(key), after.get(key))) {
                    var type = after.containsKey(key) ? WatchEvent.Type.PUT : WatchEvent.Type.DELETE;
                    var pair = after.getOrDefault(key, new KeyValue(bytes(key), bytes(""), 0, at, 0, 0));
                    events.add(new WatchEvent(type, pair, withPrevious ? before.get(key) : null));
                }
            }
        }
        return events;
    }

    private void watch() throws Exception {
        var keys = Watch.of(KeyRange.prefix("k/")).previous(Previous.RETURNED);
        var read = client.put("k/a", store.value()).header();
        var type = run.pick(List.of(WatchEvent.Type.values()));
        var filtered = client.watch(keys.only(type));
        store.change(3, 0);
        try (filtered;
                var all = client.watchAfter(read, keys)) {
            store.withFault(() -> store.change(6, 0));
            client.delete(Delete.of(keys.range()));
            var events = eventsAfter(read.revision(), true);
            var ofType = events.stream().filter(event -> event.type() == type);
            requireEvents("a watcher after revision " + read.revision(), all, events);
            requireEvents("a watcher of only " + type, filtered, ofType.toList());
            for (String range : List.of("k/ --prefix", "k/ k0")) {
                var output = store.expect("watch");
                events.forEach(output::event);
                String line = "watch " + range + " --prev-kv --rev=" + (read.revision() + 1);
                output.compare(line, store.begin(line + output.flags()).get().out());
            }
        }
    }

    private static void requireEvents(String name, Watcher watcher, List<WatchEvent> expected) {
        var seen = new ArrayList<WatchEvent>();
        while (seen.size() < expected.size() && seen.equals(expected.subList(0, seen.size()))) {
            var next = await(expected.get(seen.size()) + " for " + name, watcher.nextAsync());
            seen.addAll(next.events());
        }
        requireEqual("the events of " + name, seen, expected);
    }

    private void mirror() throws Exception {
        var cluster = store.cluster;
        String line = "make-mirror " + cluster.clientUrl(1) + "," + cluster.clientUrl(2)
                + " --prefix=k/ --dest-prefix=copy/k/ --dest-user=root"
                + (store.keyspace.isEmpty() ? "" : " --dest-keyspace=" + store.keyspace)
                + " --max-txn-ops=" + run.random().nextInt(1, 4);
        store.change(8, 0);
        var first = store.begin(line);
        requireCopies();
        store.withFault(() -> store.change(4, 0));
        requireCopies();
        run.note(first.get().err().lines().findFirst().orElse(""));
        long missed = client.put("k/b", "missed").header().revision();
        client.delete(Delete.of(KeyRange.prefix("k/a")));
        var resumed = store.begin(line + " --rev=" + missed);
        requireCopies();
        run.note(resumed.get().err().lines().findFirst().orElse(""));
    }

    private void requireCopies() {
        client.put("k/é", "after " + store.revision());
        eventually(() -> requireEqual("the copies of make-mirror", contents("copy/", 0), contents("", 0)));
    }

    private Map<String, List<Object>> contents(String parent, long revision) {
        var contents = new HashMap<String, List<Object>>();
        var pairs = store.pairs(parent + "k/", revision);
        pairs.forEach((key, pair) -> contents.put(key.substring(parent.length()), List.of(pair.value(), pair.lease())));
        return contents;
    }

    private void history() {
        for (String key : List.of("k/a", "k/é")) {
            long kept = client.put(key, store.value()).header().revision();
            long compacted = client.put("filler", "").header().revision();
            store.change(10, 0);
            client.delete("k/a");
            var output = store.expect("history");
            for (var event : eventsAfter(kept - 1, false)) {
                if (event.pair().key().equals(bytes(key))) {
                    output.version(event);
                }
            }
            store.kvctl("compaction " + compacted + store.next("physical", List.of("", " --physical")), "")
                    .require(0);
            output.check("history " + key, "");
            requireRefusal("a read before the compaction", () -> store.pairs(key, kept));
            try (var old = client.watch(Watch.of(key).from(kept))) {
                Runnable next = () -> await("the end of the watch", old.nextAsync());
                var refusal = requireThrows("a watch from " + kept, HistoryCompactedException.class, next);
                requireEqual("the compaction that ends a watch", refusal.compactRevision(), compacted);
            }
        }
    }

    private void undo() {
        for (String flag : List.of("", " --dry-run", "", "")) {
            long lease = client.leases().grant(LeaseSteps.LONG).id();
            long good = store.change(8, lease);
            boolean hasEnded = run.chance(40);
            if (hasEnded) {
                client.leases().revoke(lease);
            }
            long until = store.change(8, 0);
            store.change(2, 0);
            String prefix = run.pick(List.of("k/", "k/", "k/a"));
            var then = store.pairs(prefix, until);
            var now = store.pairs(prefix, 0);
            var before = contents("", 0);
            var after = new HashMap<>(before);
            store.pairs(prefix, good).forEach((key, pair) -> {
                if (Objects.equals(now.get(key), then.get(key)) && !(hasEnded && pair.lease() == lease)) {
                    after.put(key, List.of(pair.value(), pair.lease()));
                }
            });
            String line = "undo --rev=" + good + " --until=" + until + " --prefix=" + prefix + flag;
            boolean isWhole = store.pairs(prefix, good).entrySet().stream()
                    .filter(former -> !former.getValue().equals(then.get(former.getKey())))
                    .allMatch(former -> List.of(
                                    former.getValue().value(), former.getValue().lease())
                            .equals(after.get(former.getKey())));
            String printed = store.kvctl(line, "").require(isWhole || !flag.isEmpty() ? 0 : 1);
            requireEqual("the values and leases after kvctl " + line, contents("", 0), flag.isEmpty() ? after : before);
            after.entrySet().removeAll(before.entrySet());
            String count = printed.replaceFirst("(?s).*?(\\d+) keys? (would be )?written back.*", "$1");
            requireEqual("the number of keys that kvctl " + line + " reports", count, String.valueOf(after.size()));
            if (!hasEnded) {
                client.leases().revoke(lease);
            }
        }
    }
}
