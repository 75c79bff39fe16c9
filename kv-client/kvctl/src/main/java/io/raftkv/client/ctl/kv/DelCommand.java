package io.raftkv.client.ctl.kv;

import io.raftkv.client.Delete;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.syntax.DelArguments;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kvctl del}. */
@Command(name = "del", description = "Deletes a key, or a range of keys.")
public final class DelCommand extends Subcommand implements Callable<Integer> {
    /** From this number on, the command says how to undo the deletion. It never asks, because scripts use it. */
    private static final int MANY_KEYS = 100;

    @Mixin
    private DelArguments arguments = new DelArguments();

    @Override
    public Integer call() {
        Delete delete = arguments.delete(kvctl().words());
        try (var client = kvctl().connect()) {
            var result = client.delete(delete);
            kvctl().format(WriteOut.SIMPLE).delete(result);
            if (result.deleted() >= MANY_KEYS) {
                // One line that ends with the command, which scripts take from it.
                err().println("kvctl del: deleted " + result.deleted() + " keys; "
                        + UndoCommand.warningFor(result.deleted())
                        + "until the next compaction, this brings them back: "
                        + kvctl().toSameStore() + " "
                        + UndoCommand.ofDeletion(delete.range(), result.header().revision()));
            }
        }
        return 0;
    }
}
