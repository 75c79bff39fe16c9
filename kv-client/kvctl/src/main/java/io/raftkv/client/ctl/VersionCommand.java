package io.raftkv.client.ctl;

import io.raftkv.client.ctl.command.Subcommand;
import picocli.CommandLine.Command;

/** {@code kvctl version}. */
@Command(name = "version", description = "Prints the version of this program, as --version does.")
final class VersionCommand extends Subcommand implements Runnable {

    @Override
    public void run() {
        spec.root().commandLine().printVersionHelp(spec.commandLine().getOut());
    }
}
