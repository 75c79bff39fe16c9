package io.raftkv.client.ctl;

import com.google.protobuf.ByteString;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.WatchEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvctl history}. */
@Command(
        name = "history",
        description = "Prints the versions and deletions of a key that are still stored, with their revisions, oldest"
                + " first. The formats json and fields are those of 'watch'.")
final class HistoryCommand implements Callable<Integer> {
    private static final List<String> HEADINGS = List.of("REVISION", "TYPE", "VERSION", "LEASE", "VALUE");

    private final Kvctl kvctl;
    private final List<List<String>> rows = new ArrayList<>();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "KEY", description = "The key.")
    private String key = "";

    HistoryCommand(Kvctl kvctl) {
        this.kvctl = kvctl;
    }

    @Override
    public Integer call() throws InterruptedException {
        long compacted;
        try (var client = kvctl.connect()) {
            compacted = new KeyHistory(client, ByteString.copyFrom(key, kvctl.words()), this::print).read();
        }
        if (kvctl.style() == Style.TABLE) {
            kvctl.println(new Table(HEADINGS, rows).toString().stripTrailing());
        }
        if (compacted > 0) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "kvctl history: the compaction at revision " + compacted + " has discarded anything older");
        }
        return 0;
    }

    private void print(WatchEvents events) {
        switch (kvctl.style()) {
            case JSON, FIELDS -> kvctl.format(Style.JSON).events(events);
            case TABLE -> events.events().forEach(event -> rows.add(row(event)));
            case null, default -> events.events().forEach(event -> kvctl.println(line(event)));
        }
    }

    private String line(WatchEvent event) {
        var start = event.pair().modRevision() + " " + event.type();
        return event.type() == WatchEvent.Type.DELETE
                ? start
                : start + " " + kvctl.printable(event.pair().value());
    }

    private List<String> row(WatchEvent event) {
        var pair = event.pair();
        return List.of(
                Long.toString(pair.modRevision()),
                event.type().name(),
                event.type() == WatchEvent.Type.DELETE ? "" : Long.toString(pair.version()),
                pair.lease() == 0 ? "" : Cells.lease(pair.lease()),
                kvctl.printable(pair.value()));
    }
}
