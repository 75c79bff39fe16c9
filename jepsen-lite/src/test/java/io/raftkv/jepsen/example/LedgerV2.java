package io.raftkv.jepsen.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.node.VersionedState;
import java.nio.ByteBuffer;

/** The second release, with a higher limit, a new command and a new column. */
public class LedgerV2 extends Ledger implements VersionedState<ByteBuffer> {
    @Override
    public int maxVersion() {
        return 2;
    }

    @Override
    public void migrate(int toVersion) {
        sql("ALTER TABLE payments ADD COLUMN refunded_at INTEGER");
    }

    @Override
    public ByteBuffer apply(ByteBuffer command, Context context) {
        String[] words = words(command);
        if (context.version() >= 2 && words.length == 2 && words[0].equals("refund")) {
            String refund = "UPDATE payments SET amount = 0, refunded_at = ? WHERE id = ? AND amount > 0";
            return UTF_8.encode(sql(refund, context.index(), words[1]) == 1 ? "refunded" : "refused");
        }
        return pay(words, context.version() >= 2 ? 1_000 : 100);
    }
}
