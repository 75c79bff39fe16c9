package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.Put;
import io.raftkv.client.ctl.KvctlRun;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.RequestLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kvctl history} and {@code kvctl undo} with one server, whose limits are lower than the defaults. */
@Tag("slow")
class HistoryAndUndoTest {
    private static final int MAX_REQUEST_BYTES = 10_000;

    private static TestServers.Place place;
    private static TestServers servers;
    private static KvClient client;

    @BeforeAll
    static void start(@TempDir Path directory) {
        place = TestServers.place("n1");
        servers = new TestServers(directory, new PeerSecurity.Plaintext(), new RequestLimits(20, MAX_REQUEST_BYTES, 1));
        servers.form(List.of(place));
        client = TestServers.client(List.of(place));
    }

    @AfterAll
    static void stop() {
        client.close();
        servers.close();
    }

    @Test
    void historyHasAllVersionsAndDeletionsWhetherTheKeyExistsOrNot() {
        long first = put("h", "one");
        client.delete("h");
        put("h", "two\n\u001b[2J");
        var lines = List.of(first + " PUT one", (first + 1) + " DELETE", (first + 2) + " PUT two\\x0a\\x1b[2J");
        put("other", "");

        assertThat(kvctl("history", "h").out()).isEqualTo(lines);

        client.delete("h");
        assertThat(kvctl("history", "h").out()).hasSize(4).containsAll(lines).endsWith((first + 4) + " DELETE");
        assertThat(kvctl("history", "h", "-w", "table").out()).hasSize(8);
        assertThat(String.join("", kvctl("history", "h", "-w", "json").out())).contains("\"value\":\"b25l\"");
        assertThat(kvctl("history", "never").out()).isEmpty();
    }

    @Test
    void historyBeginsWithTheVersionThatACompactionHasKept() {
        put("kept", "discarded");
        long kept = put("kept", "old");
        long compacted = put("kept-by-compaction", "once");
        client.compact(compacted);
        long latest = put("kept", "new");

        var run = kvctl("history", "kept");

        assertThat(run.out()).containsExactly(kept + " PUT old", latest + " PUT new");
        assertThat(run.err()).contains("compaction at revision " + compacted);
        assertThat(kvctl("history", "kept-by-compaction").out()).containsExactly(compacted + " PUT once");
    }

    @Test
    void undoWritesBackChangedAndDeletedKeysAndKeepsNewOnes() {
        put("a/changed", "old");
        put("a/deleted", "old");
        put("a-outside", "old");
        long good = put("a/same", "old");
        put("a/changed", "new");
        client.delete("a/deleted");
        put("a-outside", "new");
        long last = put("a/created", "new");

        assertThat(undo(good, "a/", "--dry-run").out())
                .contains("restored a/changed", "restored a/deleted", "created a/created")
                .contains("2 keys would be written back as of revision " + good);
        assertThat(revision()).isEqualTo(last);

        assertThat(undo(good, "a/").code()).isZero();
        assertThat(contents("a"))
                .containsExactly("a-outside=new", "a/changed=old", "a/created=new", "a/deleted=old", "a/same=old");

        long afterFirstRun = revision();
        assertThat(undo(good, "a/", "-w", "json").out().getLast()).contains("\"restored\":0,\"already_restored\":2");
        assertThat(revision()).isEqualTo(afterFirstRun);
    }

    @Test
    void theCommandThatALargeDeletionPrintsUndoesOnlyThatDeletion() {
        CompletableFuture.allOf(IntStream.range(0, 1_100)
                        .mapToObj(key -> client.putAsync(Put.of("many/" + key, "value " + key)))
                        .toArray(CompletableFuture[]::new))
                .join();
        var before = contents("many/");
        long good = revision();

        var deletion = kvctl("del", "many/", "--prefix");
        put("many/0", "later");

        assertThat(deletion.out()).containsExactly("1100");
        assertThat(deletion.err())
                .endsWith("kvctl --endpoints=" + place.endpoint() + " undo --revision=" + good + " --until="
                        + (good + 1) + " --prefix='many/'\n");
        assertThat(undo(good, "many/", "--until=" + (good + 1)).out()).startsWith("changed_later many/0");
        assertThat(contents("many/")).hasSize(1_100).startsWith("many/0=later").containsAll(before.subList(1, 1_100));
        assertThat(kvctl("del", "many/0").err()).isEmpty();
    }

    @Test
    void aWriteBetweenTheReadAndTheWriteOfAnUndoIsKept() {
        put("race/1", "old");
        put("race/2", "old");
        long good = put("race/3", "old");
        kvctl("del", "race/", "--prefix");
        put("race/1", "later");

        // The line about race/1 is printed when all three keys have been read, and none has been written.
        var run = KvctlRun.of(
                words("undo", "--revision=" + good, "--until=" + (good + 1), "--prefix=race/"),
                () -> put("race/2", "concurrent"));

        assertThat(run.out()).contains("changed_later race/2");
        assertThat(run.code()).isOne();
        assertThat(contents("race/")).containsExactly("race/1=later", "race/2=concurrent", "race/3=old");
    }

    @Test
    void aKeyGetsItsLeaseBackAndIsLeftOutIfTheLeaseHasEnded() {
        long living = client.leases().grant(Duration.ofHours(1)).id();
        long ending = client.leases().grant(Duration.ofHours(1)).id();
        long ended = client.leases().grant(Duration.ofHours(1)).id();
        client.put(Put.of("lease/1", "").lease(living));
        client.put(Put.of("lease/2", "").lease(ending));
        client.put(Put.of("lease/3", "").lease(ended));
        long good = revision();
        kvctl("del", "lease/", "--prefix");
        client.leases().revoke(ended);

        var run = KvctlRun.of(
                words("undo", "--revision=" + good, "--prefix=lease/"),
                () -> client.leases().revoke(ending));

        assertThat(run.out()).contains("lease_ended lease/2", "lease_ended lease/3");
        assertThat(run.code()).isOne();
        assertThat(contents("lease/")).containsExactly("lease/1=");
        assertThat(client.get("lease/1").first().lease()).isEqualTo(living);
    }

    @Test
    void largeValuesAreSplitAndAPairThatFitsNoTransactionIsNamed() {
        var tooLarge = "large/" + "k".repeat(MAX_REQUEST_BYTES / 2);
        put(tooLarge, "");
        IntStream.range(0, 5).forEach(key -> put("large/" + key, "v".repeat(MAX_REQUEST_BYTES / 2)));
        long good = revision();
        kvctl("del", "large/", "--prefix");

        var run = undo(good, "large/");

        assertThat(run.code()).isOne();
        assertThat(run.out()).contains("too_large " + tooLarge);
        assertThat(contents("large/")).hasSize(5);
    }

    @Test
    void aRevisionThatIsCompactedOrInTheFutureIsRefused() {
        long good = put("gone", "old");
        long compacted = put("gone", "new");
        client.compact(compacted);

        var run = undo(good, "gone");

        assertThat(run.code()).isOne();
        assertThat(run.err()).contains("has been compacted").endsWith("still stored is " + compacted + "\n");
        assertThat(undo(compacted + 1, "gone").err()).contains("does not exist yet");
        assertThat(undo(0, "gone").code()).isEqualTo(2);
        assertThat(contents("gone")).containsExactly("gone=new");
    }

    private static long put(String key, String value) {
        return client.put(key, value).header().revision();
    }

    private static long revision() {
        return client.get("any").header().revision();
    }

    private static List<String> contents(String prefix) {
        return client.get(Get.of(KeyRange.prefix(prefix))).pairs().stream()
                .map(pair -> pair.key().toStringUtf8() + "=" + pair.value().toStringUtf8())
                .toList();
    }

    private static KvctlRun undo(long revision, String prefix, String... more) {
        return kvctl(Stream.concat(Stream.of("undo", "--revision=" + revision, "--prefix=" + prefix), Stream.of(more))
                .toArray(String[]::new));
    }

    private static KvctlRun kvctl(String... words) {
        return KvctlRun.of(words(words));
    }

    private static List<String> words(String... words) {
        return Stream.concat(Stream.of("--endpoints=" + place.endpoint(), "--command-timeout=1m"), Stream.of(words))
                .toList();
    }
}
