package io.raftkv.client.ctl;

import io.raftkv.client.Delete;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kvctl del}. */
@Command(name = "del", description = "Deletes a key, or a range of keys.")
final class DelCommand implements Callable<Integer> {
    /** From this number on, the command says how to undo the deletion. It never asks, because scripts use it. */
    private static final int MANY_KEYS = 100;

    private final Kvctl kvctl;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private DelArguments arguments = new DelArguments();

    DelCommand(Kvctl kvctl) {
        this.kvctl = kvctl;
    }

    @Override
    public Integer call() {
        Delete delete = arguments.delete(kvctl.words());
        try (var client = kvctl.connect()) {
            var result = client.delete(delete);
            kvctl.format(Style.SIMPLE).delete(result);
            if (result.deleted() >= MANY_KEYS) {
                spec.commandLine()
                        .getErr()
                        .println("kvctl del: deleted " + result.deleted()
                                + " keys; until the next compaction, this brings them back: "
                                + UndoCommand.ofDeletion(
                                        delete.range(), result.header().revision()));
            }
        }
        return 0;
    }
}
