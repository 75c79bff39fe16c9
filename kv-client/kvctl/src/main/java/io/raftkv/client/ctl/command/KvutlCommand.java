package io.raftkv.client.ctl.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Unmatched;

/**
 * A command of {@code kvutl}, which is part of the server, because this client does not have the classes that read and
 * write a server's data. The start script says where it is.
 */
@Command(description = "Runs the command of 'kvutl snapshot' with this name; see its --help.")
public final class KvutlCommand extends Subcommand implements Callable<Integer> {
    /** The system property with the path of {@code kvutl}. */
    private static final String PATH = "raftkv.kvutl";

    @Unmatched
    private final List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        var all = new ArrayList<String>();
        if (kvctl().style() != null) {
            all.add("--write-out=" + kvctl().style());
        }
        all.addAll(arguments);
        return run(List.of("snapshot", spec.name()), all, spec.commandLine());
    }

    /**
     * Runs a command of {@code kvutl} with the input and output of this process, and returns its exit code.
     *
     * @param name the words of the command's name
     * @param caller is blamed if {@code kvutl} is missing
     */
    public static int run(List<String> name, List<String> arguments, CommandLine caller) throws InterruptedException {
        var path = System.getProperty(PATH);
        if (path == null || !Files.isExecutable(Path.of(path))) {
            throw new ParameterException(
                    caller,
                    "this needs the server's files: run 'kvutl " + String.join(" ", name)
                            + "', which is in the bin directory of the server");
        }
        var command = new ArrayList<>(List.of(path));
        command.addAll(name);
        command.addAll(arguments);
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor();
        } catch (IOException e) {
            throw new ParameterException(caller, "cannot run " + path + ": " + e.getMessage(), e);
        }
    }
}
