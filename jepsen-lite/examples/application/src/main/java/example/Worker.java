package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.support.Observers;
import java.net.URI;
import java.util.List;

/** Publishes a result while it holds a lock. The variable FENCING=off gives it the usual bug. */
final class Worker implements AutoCloseable {
    private static final ByteSequence RESULT = ByteSequence.from("result", UTF_8);
    private static final int LEASE_SECONDS = 3;

    private final Client etcd;
    private ByteSequence lockKey;

    Worker(List<URI> endpoints) {
        etcd = Client.builder().endpoints(endpoints).build();
    }

    /** Waits for the lock, and keeps renewing it. */
    void lock() {
        long lease = etcd.getLeaseClient().grant(LEASE_SECONDS).join().getID();
        etcd.getLeaseClient().keepAlive(lease, Observers.observer(renewed -> {}));
        lockKey = etcd.getLockClient().lock(ByteSequence.from("lock", UTF_8), lease).join().getKey();
    }

    /** With fencing, the write has an effect only if this worker still has the lock when it arrives. */
    void publish(String result) {
        var txn = etcd.getKVClient().txn();
        if (!"off".equals(System.getenv("FENCING"))) {
            txn.If(new Cmp(lockKey, Cmp.Op.GREATER, CmpTarget.version(0)));
        }
        txn.Then(Op.put(RESULT, ByteSequence.from(result, UTF_8), PutOption.DEFAULT)).commit().join();
    }

    String result() {
        return etcd.getKVClient().get(RESULT).join().getKvs().getFirst().getValue().toString(UTF_8);
    }

    @Override
    public void close() {
        etcd.close();
    }
}
