package io.raftkv.jepsen.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.sim.internal.Damage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class DamagedHistoryTest {

    private static void isReadOrRefused(HistoryFormat format, String whole) {
        Damage.tryOut(whole.getBytes(UTF_8), damaged -> {
            try {
                format.read("history", new ByteArrayInputStream(damaged));
            } catch (HistoryFormatException refused) {
                // names the line and the reason
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void anyEdnIsReadOrRefused() {
        isReadOrRefused(HistoryFormat.EDN, """
                {:type :invoke, :f :write, :value [7 1], :process 0, :time 1000, :error #inst "2026-01-02"}
                {:type :info, :f :start, :value {"n1" #{\\a 1/3 -0.5e3M} :b (x #_ y ##NaN)}, :process :nemesis}
                ; a comment
                {:type :ok, :f :write, :value [7 "\\u00e4"], :process 0, :index 2N}
                """);
    }

    @Test
    void anyJsonIsReadOrRefused() {
        isReadOrRefused(HistoryFormat.JSONL, """
                {"process": 0, "type": "invoke", "f": "cas", "key": "a", "value": [1, 2]}
                {"process": "nemesis", "type": "info", "f": "kill", "value": {"n1": [null, true, 1e9]}}
                {"process": 0, "type": "ok", "f": "cas", "key": "a", "value": [1, 2], "error": "\\ud83d\\ude00"}
                """);
    }

    @Test
    void anyLogIsReadOrRefused() {
        isReadOrRefused(HistoryFormat.JEPSEN_LOG, """
                INFO [2026-01-02 13:46:47,969] jepsen worker 0 - jepsen.util 0\t:invoke\t:write\t1
                INFO [2026-01-02 13:46:47,969] jepsen test runner - jepsen.core Running test:
                 {:concurrency 5}
                INFO  jepsen.util - 0\t:ok\t:write\t1
                """);
    }
}
