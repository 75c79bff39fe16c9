package io.raftkv.client.ctl.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.Previous;
import io.raftkv.client.Watch;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.Watcher;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.format.GoString;
import io.raftkv.client.ctl.syntax.LineScanner;
import io.raftkv.client.ctl.syntax.MalformedTxnException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kvctl watch}. */
@Command(
        name = "watch",
        description = {
            "Prints the changes of a key or a range, until this command is ended.",
            "",
            "A program behind -- is run for each event, which it finds in ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY,"
                    + " ETCD_WATCH_VALUE and ETCD_WATCH_REVISION. If it fails, the watch ends."
        })
public final class WatchKeysCommand extends Subcommand implements Callable<Integer> {
    /** Maps each byte to one character and back. */
    private static final Charset BYTES = StandardCharsets.ISO_8859_1;

    @Mixin
    private WatchArguments arguments = new WatchArguments();

    @Option(
            names = {"-i", "--interactive"},
            description =
                    "Read lines such as 'watch KEY --prefix' from standard input; 'progress' prints how far they are.")
    private boolean interactive;

    /** Whether an interactive watch has ended. Guarded by this. */
    private boolean hasEnded;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (interactive == arguments.hasKey()) {
            throw badUsage(interactive ? "--interactive takes no KEY" : "missing KEY, or --interactive");
        }
        try (var client = kvctl().connect()) {
            if (interactive) {
                return readLines(client);
            }
            try (var watcher = client.watch(arguments.watch(kvctl().words()))) {
                return follow(watcher, arguments.command(), kvctl().words());
            }
        }
    }

    /** Prints events, or runs a program for each, until the watch ends or nobody reads the output any more. */
    private int follow(Watcher watcher, List<String> command, Charset charset) throws InterruptedException {
        while (true) {
            var events = watcher.next();
            if (command.isEmpty()) {
                synchronized (this) {
                    kvctl().format(WriteOut.SIMPLE).events(events);
                }
                if (kvctl().out().checkError()) {
                    return 0;
                }
                continue;
            }
            for (var event : events.events()) {
                int code = new TrailingCommand(spec, command)
                        .start(environment(event), charset)
                        .waitFor();
                if (code != 0) {
                    return code;
                }
            }
        }
    }

    /** In quotation marks, as etcdctl passes them; a variable cannot contain every byte. */
    private static Map<String, String> environment(WatchEvent event) {
        return Map.of(
                "ETCD_WATCH_REVISION", Long.toString(event.pair().modRevision()),
                "ETCD_WATCH_EVENT_TYPE", '"' + event.type().name() + '"',
                "ETCD_WATCH_KEY", GoString.of(event.pair().key()),
                "ETCD_WATCH_VALUE", GoString.of(event.pair().value()));
    }

    /** Each watch prints its events on a thread of its own. */
    private int readLines(KvClient client) throws IOException {
        var lines = new BufferedReader(new InputStreamReader(kvctl().in(), StandardCharsets.UTF_8));
        var watchers = new ArrayList<Watcher>();
        boolean isRefused = false;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.strip().equals("progress")) {
                watchers.forEach(this::printProgress);
            } else if (!line.isBlank()) {
                try {
                    var wanted = parse(line);
                    var watcher = client.watch(wanted.watch(BYTES));
                    watchers.add(watcher);
                    Thread.ofVirtual().start(() -> print(watcher, wanted.command()));
                } catch (ParameterException typingError) {
                    // The other watches go on.
                    err().println("kvctl watch: " + typingError.getMessage());
                    isRefused = true;
                }
            }
        }
        synchronized (this) {
            return isRefused || hasEnded ? 1 : 0;
        }
    }

    private void printProgress(Watcher watcher) {
        var _ = watcher.progressAsync().thenAccept(revision -> {
            synchronized (this) {
                kvctl().out().println("progress notify: " + revision);
                kvctl().out().flush();
            }
        });
    }

    private void print(Watcher watcher, List<String> command) {
        String reason;
        try (watcher) {
            reason = "the program exited with status " + follow(watcher, command, BYTES);
        } catch (InterruptedException | RuntimeException ended) {
            reason = ended.getMessage();
        }
        synchronized (this) {
            hasEnded = true;
            kvctl().out().println("watch ended: " + reason);
            kvctl().out().flush();
        }
    }

    private WatchArguments parse(String line) {
        try {
            var words = new LineScanner(line).words();
            if (!words.getFirst().toStringUtf8().equals("watch")) {
                throw new MalformedTxnException("neither 'watch' nor 'progress': " + line);
            }
            var parsed = new Line();
            new CommandLine(parsed)
                    .setExpandAtFiles(false)
                    .parseArgs(words.stream()
                            .skip(1)
                            .map(word -> word.toString(BYTES))
                            .toArray(String[]::new));
            return parsed.arguments;
        } catch (MalformedTxnException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    /** A line of interactive mode. */
    @Command(name = "watch")
    private static final class Line {
        @Mixin
        private WatchArguments arguments = new WatchArguments();
    }

    /** The arguments of {@code watch}, on the command line and in interactive mode. */
    @Command(name = "watch")
    private static final class WatchArguments {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec spec = CommandSpec.create();

        @Parameters(
                arity = "0..*",
                paramLabel = "KEY [RANGE_END] [-- COMMAND",
                description = "The key or range, and a program to run for each event.")
        private List<String> words = List.of();

        @Option(names = "--prefix", description = "Watch all keys that begin with KEY.")
        private boolean prefix;

        @Option(names = "--rev", paramLabel = "REVISION", description = "Begin with the events of this revision.")
        private long revision;

        @Option(names = "--prev-kv", description = "Print the pairs from before, too.")
        private boolean previous;

        /** Whether a key was given. */
        boolean hasKey() {
            return !words.isEmpty();
        }

        /** The words after {@code --}, unless the key is among them. */
        List<String> command() {
            return words.subList(keys(), words.size());
        }

        private int keys() {
            int keys = words.size()
                    - TrailingCommand.size(spec.commandLine().getParseResult().originalArgs());
            return keys == 0 ? words.size() : keys;
        }

        /** The watch; the arguments are encoded in {@code charset}. */
        Watch watch(Charset charset) {
            int keys = keys();
            if (keys < 1 || keys > (prefix ? 1 : 2)) {
                throw new ParameterException(
                        spec.commandLine(),
                        keys < 1
                                ? "missing KEY"
                                : prefix
                                        ? "RANGE_END and --prefix cannot be combined; write -- before a command"
                                        : "more than KEY and RANGE_END; write -- before a command");
            }
            if (revision < 0) {
                throw new ParameterException(spec.commandLine(), "--rev must not be negative");
            }
            var key = ByteString.copyFrom(words.getFirst(), charset);
            var range = prefix
                    ? KeyRange.prefix(key)
                    : keys == 1 ? KeyRange.of(key) : KeyRange.between(key, ByteString.copyFrom(words.get(1), charset));
            return Watch.of(range).from(revision).previous(previous ? Previous.RETURNED : Previous.OMITTED);
        }
    }
}
