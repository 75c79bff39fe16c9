package io.raftkv.jepsen.report.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.AppendChecker;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.report.Finding;
import io.raftkv.jepsen.report.MessageDiagram;
import io.raftkv.jepsen.report.ReportInput;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.workload.KeyVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CycleDrawingTest {

    /** Each row has transactions that follow each other. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            G-single          | lost update | [["append",1,1]]; [["r",1,[]],["append",1,2]]; [["r",1,[1,2]]]
            G-single          | read skew   | [["append",1,1],["append",2,1]]; [["r",1,[]],["r",2,[1]]]
            G2                | write skew  | [["r",1,[]],["append",2,1]]; [["r",2,[]],["append",1,1]]
            G-single-realtime | stale read  | [["append","<b>",1]]; [["r","<b>",[]]]
            """)
    void aCycleHasBothNamesADrawingAndTheWriteThatItMisses(String adya, String usual, String transactions)
            throws UnsuitableEventException {
        var events = new ArrayList<Event>();
        for (String steps : transactions.split(";", -1)) {
            for (EventType type : List.of(EventType.INVOKE, EventType.OK)) {
                events.add(new Event(events.size(), 0, type, "txn", null, PlainJson.read(steps), null));
            }
        }
        var history = new History(events);
        var finding = Finding.of(new TestResult.Finding("append", new AppendChecker().check(history)));

        String page = HtmlReport.page(new ReportInput(
                "cycle",
                List.of(finding),
                Map.of(),
                "",
                Map.of(),
                history,
                MessageDiagram.NONE,
                "",
                Map.of(),
                KeyVersions.NONE));

        assertThat(page)
                .contains(
                        "<figcaption>" + adya + ": a cycle of 2 transactions (" + usual + ")",
                        "T1 misses the write of T0, which was acknowledged")
                .doesNotContain("<b>");
        assertThat(page.split("class=\"dependency\"", -1)).hasSize(3);
    }
}
