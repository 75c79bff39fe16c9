package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.Op;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.ctl.KvctlRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads in pages, compared with the server's response to a single request. */
@Tag("slow")
class LargeRangeTest {
    private static final int KEYS = 1_500;
    private static final Get ALL = Get.of(KeyRange.prefix("k/"));

    private static TestServers.Place place;
    private static TestServers servers;
    private static KvClient client;

    @BeforeAll
    static void start(@TempDir Path directory) {
        place = TestServers.place("n1");
        servers = new TestServers(directory);
        servers.form(List.of(place));
        client = TestServers.client(List.of(place));
        for (int first = 0; first < KEYS + 300; first += 100) {
            client.txn(Txn.when()
                    .then(IntStream.range(first, first + 100)
                            .mapToObj(i -> Put.of("k/" + i * 7 % KEYS, "v" + i % 90))
                            .toArray(Op[]::new)));
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        servers.close();
    }

    @ParameterizedTest
    @EnumSource
    void pagesAddUpToTheResponseToASingleRequest(Get.SortTarget target) {
        for (var order : List.of(Get.SortOrder.NONE, Get.SortOrder.DESCEND)) {
            var sorted = ALL.sortedBy(target, order);
            var filtered = sorted.modified(new Get.Revisions(6, 18)).created(new Get.Revisions(0, 15));
            int matches = client.get(filtered).pairs().size();
            for (var get : List.of(
                    sorted,
                    sorted.limit(1_001).consistency(Get.Consistency.SERIALIZABLE),
                    sorted.limit(KEYS).content(Get.Content.KEYS),
                    filtered,
                    filtered.limit(matches),
                    filtered.limit(matches - 1))) {
                var pages = client.getInPages(get);

                assertThat(pages).hasSizeGreaterThan(1);
                assertThat(joined(pages)).as(get.toString()).isEqualTo(client.get(get));
            }
        }
    }

    @Test
    void smallResultTakesOnePage() {
        assertThat(client.getInPages(ALL.limit(1_000))).containsExactly(client.get(ALL.limit(1_000)));
    }

    @Test
    void writesDuringTheReadAreNotInTheResult() {
        var before = client.get(ALL);
        var pages = client.getInPages(ALL);

        client.put("k/z", "late");

        try {
            assertThat(joined(pages)).isEqualTo(before);
        } finally {
            client.delete("k/z");
        }
    }

    @Test
    void largeValuesAfterSmallOnesAreReadInSmallPages() {
        client.put("big/0", "small");
        for (int i = 1; i <= 20; i++) {
            client.put(Put.of(ByteString.copyFromUtf8("big/" + i), ByteString.copyFrom(new byte[1 << 20])));
        }
        var big = Get.of(KeyRange.prefix("big/"));

        for (var get : List.of(big, big.sortedBy(Get.SortTarget.MOD, Get.SortOrder.DESCEND))) {
            var sizes = new ArrayList<Integer>();
            client.getInPages(get).forEach(page -> sizes.add(page.pairs().size()));

            assertThat(sizes).allMatch(size -> size <= 16);
            assertThat(sizes.stream().mapToInt(size -> size).sum()).isEqualTo(21);
        }
    }

    @Test
    void eachFormatPrintsThePagesAsOneResult() {
        assertThat(get("simple", () -> {}).out()).hasSize(2 * KEYS);
        assertThat(get("fields", () -> {}).out())
                .hasSize(4 + 6 * KEYS + 2)
                .endsWith("\"More\" : false", "\"Count\" : " + KEYS);
        var table = get("table", () -> {}).out();
        assertThat(table)
                .hasSize(KEYS + 4)
                .allMatch(line -> line.length() == table.getFirst().length());
        var json = get("json", () -> {}).out();
        assertThat(json)
                .singleElement()
                .asString()
                .containsOnlyOnce("\"header\"")
                .containsOnlyOnce("\"kvs\"")
                .endsWith("}],\"count\":" + KEYS + "}");
        assertThat(json.getFirst().split("},\\{")).hasSize(KEYS);
    }

    @Test
    void compactionDuringTheReadIsAnError() {
        var run = get(
                "simple", () -> client.compact(client.put("other", "").header().revision()));

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("has been compacted while the range was being read");
    }

    private static KvctlRun get(String format, Runnable atFirstOutput) {
        return KvctlRun.of(
                List.of(
                        "--endpoints=" + place.endpoint(),
                        "--command-timeout=1m",
                        "get",
                        "k/",
                        "--prefix",
                        "-w=" + format),
                atFirstOutput);
    }

    private static GetResult joined(Iterable<GetResult> pages) {
        var all = new ArrayList<GetResult>();
        pages.forEach(all::add);
        List<KeyValue> pairs =
                all.stream().flatMap(page -> page.pairs().stream()).toList();
        return new GetResult(
                all.getLast().header(),
                pairs,
                all.getLast().more(),
                all.getLast().count());
    }
}
