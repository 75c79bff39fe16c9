package io.raftkv.client.ctl.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.WatchEvents;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.format.TableCells;
import io.raftkv.common.command.AsciiTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kvctl history}. */
@Command(
        name = "history",
        description = "Prints the versions and deletions of a key that are still stored, with their revisions, oldest"
                + " first. The formats json and fields are those of 'watch'.")
public final class HistoryCommand extends Subcommand implements Callable<Integer> {
    private static final List<String> HEADINGS = List.of("REVISION", "TYPE", "VERSION", "LEASE", "VALUE");

    private final List<List<String>> rows = new ArrayList<>();

    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Override
    public Integer call() throws InterruptedException {
        long compacted;
        try (var client = kvctl().connect()) {
            compacted = new KeyHistory(client, ByteString.copyFrom(key, kvctl().words()), this::print).read();
        }
        if (kvctl().style() == WriteOut.TABLE) {
            kvctl().println(AsciiTable.of(HEADINGS, rows).stripTrailing());
        }
        if (compacted > 0) {
            err().println("kvctl history: the compaction at revision " + compacted + " has discarded anything older");
        }
        return 0;
    }

    private void print(WatchEvents events) {
        switch (kvctl().style()) {
            case JSON, FIELDS -> kvctl().format(WriteOut.JSON).events(events);
            case TABLE -> events.events().forEach(event -> rows.add(row(event)));
            case null, default -> events.events().forEach(event -> kvctl().println(line(event)));
        }
    }

    private String line(WatchEvent event) {
        var start = event.pair().modRevision() + " " + event.type();
        return event.type() == WatchEvent.Type.DELETE
                ? start
                : start + " " + kvctl().printable(event.pair().value());
    }

    private List<String> row(WatchEvent event) {
        var pair = event.pair();
        return List.of(
                Long.toString(pair.modRevision()),
                event.type().name(),
                event.type() == WatchEvent.Type.DELETE ? "" : Long.toString(pair.version()),
                pair.lease() == 0 ? "" : TableCells.lease(pair.lease()),
                kvctl().printable(pair.value()));
    }
}
