package io.raftkv.jepsen.sequence.clients;

import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.workload.internal.Etcd.bytes;

import com.google.protobuf.ByteString;
import io.raftkv.client.Compare;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares commands and pages with single reads of the library, which the simulation checks. */
record KeySteps(SequenceRun run, TestedStore store, KvClient client) {
    private static final int KEYS_PER_TXN = 100;
    private static final int KEYS_BEYOND_A_PAGE = 1_200;

    /** A request as a line of text, and what it adds to the expected output and changes in the expected pairs. */
    private record Request(String line, Consumer<ExpectedOutput> effect) {}

    Map<String, SequenceRun.Step> steps() {
        return Map.of(
                "requests", this::requests, "pages", this::pages, "prefixes", this::prefixes, "usage", this::usage);
    }

    private void usage() {
        long before = store.change(4, 0);
        var complaints = new TreeMap<>(Map.of(
                "del k/ --prefx", "did you mean --prefix?",
                "histroy k/a", "did you mean history?",
                "del k/ --prefix --from-key", "cannot be combined",
                "put k/a value --ignore-value", "cannot be combined",
                "undo --rev=3 --until=2", "must not be less",
                "compaction all", "not a whole number"));
        complaints.forEach((line, words) -> {
            var result = store.kvctl(line, "");
            require(result.status() == 2 && result.err().contains(words), "expected 2 and '" + words + "': " + result);
            requireEqual("the revision after kvctl " + line, store.revision(), before);
        });
    }

    private void requests() {
        try (var lease = client.lease(LeaseSteps.LONG)) {
            for (String command : "get put txn del txn ".repeat(4).strip().split(" ", -1)) {
                long now = store.change(4, lease.id());
                var pairs = store.pairs("k/", 0);
                var output = store.expect(command);
                var get = get(RandomRange.of(run), now - 1, now, 4);
                var put = put(pairs, now + 1, lease.id(), command.equals("txn"));
                var delete = delete(pairs, now);
                if (command.equals("txn")) {
                    transaction(output, List.of(get, delete), List.of(get, put));
                } else {
                    var request = command.equals("get") ? get : command.equals("put") ? put : delete;
                    request.effect.accept(output);
                    output.check(request.line, "");
                }
                requireEqual("the pairs after kvctl " + command, store.pairs("k/", 0), pairs);
            }
        }
    }

    /** Also checks the pages. The filters are near {@code first} and {@code last}, and the limit near {@code size}. */
    private Request get(RandomRange range, long first, long last, int size) {
        var target = store.next("target", List.of(Get.SortTarget.values()));
        var order = store.next("order", List.of(Get.SortOrder.values()));
        var content = run.chance(60) ? Get.Content.PAIRS : Get.Content.KEYS;
        var created = new Get.Revisions(rarely(first), rarely(last - 1));
        var modified = new Get.Revisions(rarely(first), rarely(last - 1));
        long limit = run.pick(List.of(0, 0, size, size - 1, size - 3));
        var linearizable = Get.Consistency.LINEARIZABLE;
        var get = new Get(range.keys(), limit, rarely(first), target, order, content, linearizable, created, modified);
        String line = "get " + range.words() + " --limit=" + limit + " --rev=" + get.revision()
                + " --sort-by=" + (target == Get.SortTarget.MOD ? "modify" : target)
                + (order == Get.SortOrder.NONE ? "" : " --order=" + order)
                + (content == Get.Content.KEYS ? " --keys-only" : "")
                + " --min-create-rev=" + created.first() + " --max-create-rev=" + created.last()
                + " --min-mod-rev=" + modified.first() + " --max-mod-rev=" + modified.last();
        if (size == KEYS_BEYOND_A_PAGE) {
            requirePages(get);
        }
        var answer = client.get(get);
        return new Request(line, output -> output.pairs(answer.pairs()).in("jf", answer.more(), answer.count()));
    }

    private long rarely(long number) {
        return run.chance(15) ? number : 0;
    }

    private Request put(Map<String, KeyValue> pairs, long next, long lease, boolean isQuoted) {
        String key = run.pick(RandomRange.KEYS);
        var old = pairs.getOrDefault(key, new KeyValue(bytes(key), ByteString.EMPTY, next, 0, 0, 0));
        boolean keepsValue = old.version() > 0 && run.chance(40);
        boolean keepsLease = old.version() > 0 && run.chance(40);
        boolean showsOld = run.chance(70);
        String value = keepsValue ? old.value().toStringUtf8() : store.value();
        long attached = keepsLease ? old.lease() : run.pick(List.of(0L, lease));
        String line = "put " + key + (showsOld ? " --prev-kv " : " ")
                + (keepsValue ? "--ignore-value" : isQuoted ? ExpectedOutput.quoted(value) : value)
                + (keepsLease ? " --ignore-lease" : " --lease=" + Long.toHexString(attached));
        return new Request(line, output -> {
            output.in("st", "OK").in("t", next).pairs(showsOld && old.version() > 0 ? List.of(old) : List.of());
            pairs.put(
                    key,
                    new KeyValue(old.key(), bytes(value), old.createRevision(), next, old.version() + 1, attached));
        });
    }

    private Request delete(Map<String, KeyValue> pairs, long now) {
        var range = RandomRange.of(run);
        var old = client.get(Get.of(range.keys())).pairs();
        boolean showsOld = run.chance(70);
        return new Request("del " + range.words() + (showsOld ? " --prev-kv" : ""), output -> {
            output.in("sjft", old.size()).in("t", old.isEmpty() ? now : now + 1);
            output.pairs(showsOld ? old : List.of());
            pairs.values().removeAll(old);
        });
    }

    /** The compares are all true but one at most, so each of them decides. */
    private void transaction(ExpectedOutput output, List<Request> success, List<Request> failure) {
        var input = new StringBuilder();
        for (var pair : store.pairs("k/", 0).values()) {
            String key = "(" + ExpectedOutput.quoted(pair.key().toStringUtf8()) + ") ";
            int offset = run.random().nextInt(-1, 2);
            String is = key + (offset == 0 ? "= " : run.chance(30) ? "!= " : offset > 0 ? "< " : "> ");
            input.append(run.pick(List.of("ver", "version")) + is + (pair.version() + offset) + "\n");
            input.append(run.pick(List.of("c", "create")) + is + (pair.createRevision() + offset) + "\n");
            input.append(run.pick(List.of("m", "mod")) + is + (pair.modRevision() + offset) + "\n");
            input.append("lease" + is + Long.toHexString(pair.lease() + offset) + "\n");
            input.append("value" + key + "== '" + pair.value().toStringUtf8() + "'\n");
        }
        boolean holds = run.chance(50);
        input.append(holds ? "" : "mod('any') " + run.pick(List.of("< 0", "> 0", "!= 0", "= 1")) + "\n");
        for (var branch : List.of(success, failure)) {
            branch.forEach(request -> input.append("\n").append(request.line));
            input.append("\n");
        }
        output.in("st", holds ? "SUCCESS" : "FAILURE").in("jf", holds);
        (holds ? success : failure).forEach(request -> request.effect.accept(output));
        String escape = run.pick(List.of("\\x6b", "\\153", "\\u006b", "\\U0000006b"));
        output.check("txn", input.toString().replace("\"k/", '"' + escape + "/"));
    }

    private void pages() {
        long first = store.revision() + 1;
        for (int done = 0; done < KEYS_BEYOND_A_PAGE; done += KEYS_PER_TXN) {
            var puts = IntStream.range(done, done + KEYS_PER_TXN)
                    .map(i -> i * 13 % KEYS_BEYOND_A_PAGE) // so that each page has keys of each revision
                    .mapToObj(i -> Put.of("bulk/" + i, store.value()));
            client.txn(Txn.when().then(puts.toArray(Put[]::new)));
        }
        long last = store.revision();
        var all = new RandomRange("bulk/", "bulk0", "bulk/ --prefix", "");
        var inner = new Get.Revisions(first + 1, last);
        requirePages(Get.of(all.keys()).created(inner).modified(inner));
        var gets = Stream.generate(() -> get(all, first + 1, last, KEYS_BEYOND_A_PAGE));
        var request = gets.limit(10).toList().getLast();
        var output = store.expect("pages");
        request.effect.accept(output);
        output.check(request.line, "");
        String advice = store.kvctl("del bulk/ --prefix", "").err().replaceAll("['\n]", "");
        store.kvctl(advice.replaceFirst(".* undo ", "undo "), "").require(0);
        store.expect("count").in("sjft", KEYS_BEYOND_A_PAGE).check("get bulk/ --prefix --count-only", "");
    }

    /** Pages must add up to the answer to one request, although a key changes meanwhile. */
    private void requirePages(Get get) {
        var whole = client.get(get);
        var pages = client.getInPages(get);
        client.put("bulk/999", store.value());
        var pairs = new ArrayList<KeyValue>();
        boolean more = false;
        for (var page : pages) {
            requireEqual("the count in a page of " + get, page.count(), whole.count());
            pairs.addAll(page.pairs());
            more = page.more();
        }
        requireEqual("the pairs in the pages of " + get, pairs, whole.pairs());
        requireEqual("'more' in the last page of " + get, more, whole.more());
    }

    /** The end of a prefix needs a carry if its last bytes are the highest. */
    private void prefixes() {
        var digits = Stream.of("30", "307f", "30fe", "30ff", "30ff00", "30ffff", "31", "3100");
        var keys = digits.map(ByteString::fromHex).toList();
        var stored = keys.stream().filter(key -> run.chance(80)).toList();
        stored.forEach(key -> client.put(Put.of(key, key)));
        for (var key : keys) {
            var seen = client.get(Get.of(KeyRange.prefix(key))).pairs().stream().map(KeyValue::key);
            var expected = stored.stream().filter(other -> other.startsWith(key));
            requireEqual("the keys with the prefix " + key, seen.toList(), expected.toList());
            var ifStored = List.of(Compare.exists(key), Compare.valueEquals(key, key));
            for (var each : List.of(run.pick(ifStored), Compare.absent(key), Compare.modRevisionEquals(key, 0))) {
                boolean holds = ifStored.contains(each) == stored.contains(key);
                requireEqual("the result of " + each, client.txn(Txn.when(each)).succeeded(), holds);
            }
        }
    }
}
