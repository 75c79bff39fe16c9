package io.raftkv.jepsen.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.node.internal.Body;
import io.raftkv.jepsen.node.internal.NodeMessage;
import java.util.ArrayList;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MaelstromServicesTest {

    private final MaelstromServices services = new MaelstromServices(new SplittableRandom(1));

    private Body ask(String node, String service, Body request) {
        return services.answer(node, NodeMessage.of(node, service, request)).body();
    }

    private void write(String service, long value) {
        ask("n1", service, Body.of("write", "key", "k", "value", value));
    }

    private long read(String node, String service) {
        var answer = ask(node, service, Body.of("read", "key", "k"));
        return answer.is("error") ? -1 : answer.number("value");
    }

    @Test
    void casNamesWhyItFailsAndMayCreateItsKey() {
        var cas = Body.of("cas", "key", 1L, "from", 1L, "to", 2L);

        assertThat(ask("n1", "lin-kv", cas).fields().get("code")).isEqualTo(20);
        assertThat(ask("n1", "lin-kv", cas.with("create_if_not_exists", true)).is("cas_ok"))
                .isTrue();
        assertThat(ask("n2", "lin-kv", cas).fields().get("code")).isEqualTo(22);
        assertThat(ask("n2", "lin-kv", Body.of("cas")).fields().get("code")).isEqualTo(12);
    }

    @Test
    void sequentialStoreShowsThePastToOthersButNeverGoesBack() {
        var seen = new ArrayList<Long>();
        for (long value = 0; value < 100; value++) {
            write("seq-kv", value);
            assertThat(read("n1", "seq-kv")).isEqualTo(value);
            seen.add(read("n2", "seq-kv"));
        }
        assertThat(seen)
                .isSorted()
                .isNotEqualTo(LongStream.range(0, 100).boxed().toList());
    }

    @Test
    void lastWriteWinsInTheEnd() {
        write("lww-kv", 1);
        write("lww-kv", 2);
        var seen = Stream.generate(() -> read("n1", "lww-kv")).limit(200).toList();

        assertThat(seen.subList(100, 200)).containsOnly(2L);
    }
}
