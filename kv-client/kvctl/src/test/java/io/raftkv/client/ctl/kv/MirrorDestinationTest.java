package io.raftkv.client.ctl.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkv.client.Compare;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.Header;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.LostAnswer;
import io.raftkv.client.Op;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.TxnResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A mirror writes to a store in memory, which may hold transactions back instead of answering them. */
class MirrorDestinationTest {
    private final Map<ByteString, KeyValue> store = new HashMap<>();
    private final List<Txn> heldBack = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final MirrorDestination destination =
            new MirrorDestination(this::read, this::write, KeyRange.all(), () -> {}, warnings::add);
    private BooleanSupplier hangs = () -> false;
    private long clusterId = 1;
    private long revision = 1;

    @Test
    void aTransactionThatIsExecutedLateUndoesNoLaterOne() throws InterruptedException {
        var random = new Random(1);
        var source = new HashMap<>(Map.of("kept", "0"));
        destination.commit(List.of(Put.of("kept", "0")));
        hangs = () -> {
            if (!heldBack.isEmpty() && random.nextBoolean()) {
                execute(heldBack.get(random.nextInt(heldBack.size())));
            }
            return random.nextInt(3) == 0;
        };

        for (int change = 0; change < 500; change++) {
            var keys = new ArrayList<>(List.of("a", "b", "c"));
            Collections.shuffle(keys, random);
            var operations = new ArrayList<Op>();
            for (String key : keys.subList(0, random.nextInt(1, 3))) {
                String value = random.nextBoolean() ? "" + change : null;
                source.compute(key, (same, former) -> value);
                operations.add(value == null ? Delete.of(key) : Put.of(key, value));
            }
            destination.commit(operations);
            heldBack.forEach(this::execute);

            assertThat(contents()).as("after change %d", change).isEqualTo(source);
        }
        assertThat(heldBack).hasSizeGreaterThan(100);
    }

    @Test
    void aLateFirstWriteChangesNothingWhileItsKeyExistsAndIsWarnedOf() throws InterruptedException {
        hangs = heldBack::isEmpty;
        destination.commit(List.of(Put.of("a", "old")));
        destination.commit(List.of(Put.of("a", "new")));

        heldBack.forEach(this::execute);

        assertThat(contents()).isEqualTo(Map.of("a", "new"));
        assertThat(warnings).anyMatch(line -> line.contains("may be executed after later ones"));
    }

    @Test
    void aFenceThatSomebodyElseDeletesIsReplaced() throws InterruptedException {
        destination.commit(List.of(Put.of("a", "1"), Put.of("b", "1")));
        execute(Txn.when().then(Delete.of("b")));

        destination.commit(List.of(Put.of("c", "1")));

        assertThat(contents()).containsOnlyKeys("a", "c");
        assertThat(warnings).singleElement().asString().contains("another program writes");
    }

    @Test
    void aBusyKeyOfAnotherProgramDoesNotHoldTheMirrorUp() throws InterruptedException {
        Runnable other = () -> execute(Txn.when().then(Put.of("busy", "")));
        other.run();
        hangs = () -> {
            other.run();
            assertThat(revision).isLessThan(100);
            return false;
        };

        destination.commit(List.of(Put.of("a", "1")));
        destination.commit(List.of(Put.of("b", "1")));

        assertThat(contents()).containsOnlyKeys("busy", "a", "b");
    }

    @Test
    void aDestinationThatWasRestoredWithAHigherRevisionEndsTheMirror() throws InterruptedException {
        destination.commit(List.of(Put.of("a", "1")));
        var backup = Map.copyOf(store);
        destination.commit(List.of(Put.of("a", "2")));
        store.putAll(backup);
        revision += 1_000;

        assertThatThrownBy(() -> destination.commit(List.of(Put.of("b", "1"))))
                .hasMessageContaining("replaced or restored");
    }

    @Test
    void aDestinationThatWasReplacedEndsTheMirror() throws InterruptedException {
        destination.commit(List.of(Put.of("a", "1")));
        store.clear();
        clusterId++;

        assertThatThrownBy(() -> destination.commit(List.of(Put.of("b", "1"))))
                .hasMessageContaining("replaced or restored");
        assertThat(store).isEmpty();
    }

    @Test
    void aDestinationThatWasRestoredWithItsIdEndsTheMirror() throws InterruptedException {
        destination.commit(List.of(Put.of("a", "1")));
        store.clear();
        revision--;

        assertThatThrownBy(() -> destination.commit(List.of(Put.of("b", "1"))))
                .hasMessageContaining("replaced or restored");
    }

    private Map<String, String> contents() {
        return store.values().stream()
                .collect(Collectors.toMap(
                        pair -> pair.key().toStringUtf8(), pair -> pair.value().toStringUtf8()));
    }

    private GetResult read(Get get) {
        var pairs = store.values().stream()
                .filter(pair ->
                        get.range().equals(KeyRange.all()) || get.range().key().equals(pair.key()))
                .toList();
        return new GetResult(header(), pairs, false, pairs.size());
    }

    private TxnResult write(Txn txn) {
        if (hangs.getAsBoolean()) {
            heldBack.add(txn);
            throw LostAnswer.ofWrite();
        }
        return execute(txn);
    }

    private TxnResult execute(Txn txn) {
        boolean succeeds = txn.compares().stream().allMatch(this::holds);
        if (succeeds) {
            revision++;
            for (Op operation : txn.success()) {
                if (operation instanceof Put put) {
                    var value =
                            put.kept() == Put.Kept.BOTH ? store.get(put.key()).value() : put.value();
                    store.put(put.key(), new KeyValue(put.key(), value, 0, revision, 0, 0));
                } else {
                    store.remove(((Delete) operation).range().key());
                }
            }
        }
        return new TxnResult(header(), succeeds, List.of());
    }

    private boolean holds(Compare compare) {
        var pair = store.get(compare.key());
        return compare.equals(
                pair == null
                        ? Compare.absent(compare.key())
                        : Compare.modRevisionEquals(pair.key(), pair.modRevision()));
    }

    private Header header() {
        return new Header(clusterId, 1, revision, 1);
    }
}
