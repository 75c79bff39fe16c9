package io.raftkv.client.ctl.kv;

import io.raftkv.client.Get;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.syntax.GetArguments;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kvctl get}. */
@Command(name = "get", description = "Reads a key, or a range of keys.")
public final class GetCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private GetArguments arguments = new GetArguments();

    @Override
    public Integer call() {
        Get get = arguments.get(kvctl().words());
        return print((client, format) -> format.get(client.getInPages(get), arguments.shown()));
    }
}
