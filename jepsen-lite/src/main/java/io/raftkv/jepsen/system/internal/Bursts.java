package io.raftkv.jepsen.system.internal;

import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.process.HarnessException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Bursts of writes for a described system, made by a {@link io.raftkv.jepsen.net.Repeater}. For one thread at a time. */
final class Bursts {

    private final SystemMachines machines;
    private final Writer commands;
    private final BufferedReader answers;

    private Bursts(SystemMachines machines) {
        this.machines = machines;
        TestedProcess repeater = machines.startRepeater();
        this.commands = repeater.process().outputWriter(StandardCharsets.UTF_8);
        this.answers = repeater.process().inputReader(StandardCharsets.UTF_8);
    }

    /**
     * Records how the user's client sends a write that no checker looks at. Empty if it succeeds at no server without leaving the
     * address that it was given.
     */
    static Optional<Bursts> of(NodeRequest write, SystemDescription system, SystemMachines machines) {
        var bursts = new Bursts(machines);
        for (ServerLocation server : machines.places()) {
            bursts.perform("record " + machines.network().host(server));
            try (var client = new AttachedClient(
                    server.name(),
                    () -> new ClientProgram(machines.startRecordedClient(server)),
                    system.timeout(),
                    machines.secrets())) {
                if (client.ask(write).answer() != null && bursts.perform("keep") > 0) {
                    return Optional.of(bursts);
                }
            }
        }
        return Optional.empty();
    }

    /** Begins to send so many writes to each of these servers, and does not wait for them. */
    void send(int count, List<ServerLocation> servers) {
        perform(servers.stream()
                .map(machines.network()::host)
                .collect(Collectors.joining(" ", "repeat " + count + " ", "")));
    }

    private int perform(String command) {
        try {
            commands.write(command + "\n");
            commands.flush();
            return Integer.parseInt(answers.readLine());
        } catch (IOException | NumberFormatException ended) {
            throw new HarnessException("the program that makes bursts has ended; use the fault load without it", ended);
        }
    }
}
