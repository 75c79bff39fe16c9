package io.raftkv.jepsen.os;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A shell that outlives a killed tester, kills the processes that it was told of, and deletes the files of the run. */
public final class Watchdog {
    /** Each line replaces the process ids. The input ends when the tester does, for whatever reason. */
    private static final String SCRIPT = """
            trap '' INT HUP TERM
            while read -r line; do ids=$line; done
            [ "$ids" = done ] && exit
            for id in $ids; do kill -s KILL "$id"; done
            sleep 1
            rm -rf -- "$0"
            """;

    private final PrintStream input;
    private final Set<TestedProcess> watched = new HashSet<>();

    /** Watches until the end of the directory. */
    public Watchdog(TempDirectory temp) {
        var shell = TestedProcess.start(
                Launch.of(List.of("sh", "-c", SCRIPT, temp.path().toString()), Map.of())
                        .inOwnSession(),
                builder -> builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD));
        this.input = new PrintStream(shell.process().getOutputStream(), true, StandardCharsets.UTF_8);
        temp.atEnd(this::dismiss);
    }

    /** Adds a process, and the children that all watched processes have by now. Those in namespaces end by themselves. */
    public synchronized void watch(TestedProcess process) {
        if (!process.isWrapped()) {
            watched.add(process);
            var _ = process.process().onExit().thenRun(this::update); // its id may be given to another process
            update();
        }
    }

    /** Tells the shell which processes exist now. */
    public synchronized void update() {
        watched.removeIf(process -> !process.isAlive());
        input.println(watched.stream()
                .flatMap(process -> process.own().stream())
                .map(process -> Long.toString(process.pid()))
                .collect(Collectors.joining(" ")));
    }

    private synchronized void dismiss() {
        input.println("done");
        input.close();
    }
}
