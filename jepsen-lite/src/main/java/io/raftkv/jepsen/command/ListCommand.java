package io.raftkv.jepsen.command;

import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.internal.NemesisCatalog;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Mode;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.node.internal.NodeWorkloads;
import io.raftkv.jepsen.run.internal.Extension;
import io.raftkv.jepsen.workload.Workloads;
import picocli.CommandLine.Command;

/** {@code jepsen-lite list}: prints the workloads and the faults. */
@Command(name = "list", description = "Lists workloads, nemeses, checks and models.")
final class ListCommand extends Subcommand {

    @Override
    public Integer call() {
        out().println("Workloads:");
        Workloads.all().forEach(workload -> print(workload.name(), workload.description()));
        out().println();
        out().println("Nemeses (join several with +):");
        print("none", "no faults");
        Nemeses.all().forEach(nemesis -> print(nemesis.name(), nemesis.description()));
        out().println();
        out().println("Other nemeses for the workload keyspaces:");
        Nemeses.ofKeyspaces().forEach(nemesis -> print(nemesis.name(), nemesis.description()));
        out().println();
        out().println("Other nemeses for --world process:");
        Nemeses.ofProcesses().forEach(nemesis -> print(nemesis.name(), nemesis.description()));
        out().println();
        out().println("Other nemeses for --system:");
        NemesisCatalog.nemeses(kind ->
                        kind.modes().contains(Mode.SYSTEM) && !Nemeses.all().contains(kind.nemesis()))
                .forEach(nemesis -> print(nemesis.name(), nemesis.description()));
        out().println();
        out().println("Checks of this project's server that only some runs have (select them with --checks):");
        Extension.installed().checks().forEach(check -> print(check.name(), check.description()));
        out().println();
        out().println("Sequences against this project's real servers (select them with --sequence):");
        Extension.installed().sequences().forEach(this::print);
        out().println();
        out().println("Workloads for programs (--node):");
        NodeWorkloads.descriptions().forEach(this::print);
        out().println();
        out().println("Nemeses for programs: " + String.join(", ", NodeWorld.nemeses()));
        out().println();
        out().println("Models of check: " + CheckCommand.models());
        return JepsenLite.GOOD;
    }

    private void print(String name, String description) {
        out().printf("  %-18s %s%n", name, description);
    }
}
