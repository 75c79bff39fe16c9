package io.raftkv.client.ctl.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.Put;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.syntax.PutArguments;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kvctl put}. */
@Command(name = "put", description = "Writes a value at a key.")
public final class PutCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    private PutArguments arguments = new PutArguments();

    @Override
    public Integer call() throws IOException {
        String given = arguments.value();
        ByteString value =
                given == null ? ByteString.readFrom(kvctl().in()) : ByteString.copyFrom(given, kvctl().words());
        Put put = arguments.put(value, kvctl().words());
        return print((client, format) -> format.put(client.put(put)));
    }
}
