package io.raftkv.client.ctl.syntax;

import io.raftkv.client.Delete;
import io.raftkv.client.Previous;
import java.nio.charset.Charset;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The arguments of {@code del}, on the command line and in a transaction. */
@Command(name = "del")
public final class DelArguments {
    @Mixin
    private KeyArguments keys = new KeyArguments();

    @Option(names = "--prev-kv", description = "Print the deleted pairs.")
    private boolean previous;

    @Option(names = "--range", description = "Has no effect; etcdctl warns if RANGE_END is given without this flag.")
    @SuppressWarnings("UnusedVariable") // etcd's scripts pass it
    private boolean range;

    public Delete delete(Charset charset) {
        return Delete.of(keys.range(charset)).previous(previous ? Previous.RETURNED : Previous.OMITTED);
    }
}
