package io.raftkv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.JudgeLeases;
import io.raftkv.server.proto.LeaseJudgement;
import io.raftkv.server.proto.RenewLeases;
import io.raftkv.server.state.ApplyBatch;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the leases in a member's store. */
class StoredLeasesTest {

    private static final long LEASE = 7;
    private static final long TTL = 60;

    private final MvccStore store = new MvccStore(observed(new MemoryStore()));
    private final Thread applier = new Thread(this::revoke, "applier");
    private boolean isListening;

    @Test
    void judgementFromBeforeARenewalHasNoEffect() throws Exception {
        try (var batch = store.newBatch()) {
            grant(batch, LEASE);
            batch.renew(RenewLeases.newBuilder().addIds(LEASE).build(), Caller.MEMBER, 2);
            batch.judge(judgement(1, 3));
            batch.judge(judgement(1, 0));
            batch.commit(4);
        }
        assertThat(store.leases().find(LEASE)).isEqualTo(new StoredLease(LEASE, TTL, 2, 0));

        try (var batch = store.newBatch()) {
            batch.judge(judgement(2, 3));
            batch.commit(5);
        }
        assertThat(store.leases().find(LEASE)).isEqualTo(new StoredLease(LEASE, TTL, 2, 3));

        try (var batch = store.newBatch()) {
            batch.judge(judgement(2, 0));
            batch.commit(6);
        }
        assertThat(store.leases().find(LEASE)).isNull();
    }

    private static JudgeLeases judgement(long renewedAt, long secondsLeft) {
        return JudgeLeases.newBuilder()
                .addLeases(LeaseJudgement.newBuilder()
                        .setId(LEASE)
                        .setRenewedAt(renewedAt)
                        .setSecondsLeft(secondsLeft))
                .build();
    }

    @Test
    void weightOfKeysFollowsMovesAndAReusedIdAndSurvivesARestart() throws Exception {
        var memory = new MemoryStore();
        var running = new MvccStore(memory);
        try (var batch = running.newBatch()) {
            grant(batch, 1);
            grant(batch, 2);
            batch.put(Requests.put("moved", "").setLease(1).build());
            batch.put(Requests.put("ended", "").setLease(1).build());
            batch.commit(1);
        }
        try (var batch = running.newBatch()) {
            batch.put(Requests.put("moved", "").setLease(2).build());
            batch.revoke(LeaseRevokeRequest.newBuilder().setID(1).build());
            grant(batch, 1);
            batch.put(Requests.put("k".repeat(192), "").setLease(1).build());
            batch.commit(2);
        }

        for (var each : List.of(running, new MvccStore(memory))) {
            assertThat(each.leases().weightOfKeys(1)).isEqualTo(496 + 6 * 192);
            assertThat(each.leases().weightOfKeys(2)).isEqualTo(496 + 6 * "moved".length());
        }
    }

    @Test
    void tooManyLeasesAreRefused() throws Exception {
        try (var batch = store.newBatch()) {
            for (int id = 1; id <= ApplyBatch.MAX_LEASES; id++) {
                grant(batch, id);
            }
            batch.commit(1);
        }
        try (var batch = store.newBatch()) {
            assertThatThrownBy(() -> grant(batch, -1)).hasMessageContaining("too many leases");
            batch.revoke(LeaseRevokeRequest.newBuilder().setID(5).build());
            grant(batch, -1);
            batch.commit(2);
        }
        assertThat(store.leases().all()).hasSize(ApplyBatch.MAX_LEASES);
    }

    /** The lease has more keys than are deleted in one step. */
    @Test
    void allKeysOfALeaseAreDeletedInOneRevision() throws Exception {
        try (var batch = store.newBatch()) {
            grant(batch, LEASE);
            for (int i = 0; i < 2_500; i++) {
                batch.put(Requests.put("key-" + i, "value").setLease(LEASE).build());
            }
            batch.put(Requests.put("other", "value").build());
            batch.commit(1);
        }
        long before = store.state().revision();
        revoke();

        assertThat(store.range(Requests.everything().build()).getKvsList())
                .singleElement()
                .matches(pair -> pair.getKey().toStringUtf8().equals("other"));
        assertThat(store.state().revision()).isEqualTo(before + 1);
    }

    private static void grant(ApplyBatch batch, long id) throws KvException {
        batch.grant(LeaseGrantRequest.newBuilder().setID(id).setTTL(TTL).build(), 1);
    }

    /** This can happen at each start of a server, while it applies log entries again. */
    @Test
    void listenerThatIsRegisteredWhileALeaseEndsLearnsOfTheEnd() throws Exception {
        try (var batch = store.newBatch()) {
            grant(batch, LEASE);
            batch.commit(1);
        }
        var known = new Known();
        isListening = true;
        store.leases().listen(known);
        applier.join();

        assertThat(store.leases().all()).isEmpty();
        assertThat(known.ids).isEmpty();
    }

    private void revoke() {
        try (var batch = store.newBatch()) {
            batch.revoke(LeaseRevokeRequest.newBuilder().setID(LEASE).build());
            batch.commit(2);
        } catch (KvException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Starts the applier as soon as the listening thread has a view, and lets it run until it is blocked or finished.
     */
    private OrderedStore observed(MemoryStore memory) {
        return InterceptedStore.after(memory, method -> {
            if (isListening && method.equals("view") && Thread.currentThread() != applier) {
                isListening = false;
                applier.start();
                while (applier.getState() != Thread.State.BLOCKED && applier.getState() != Thread.State.TERMINATED) {
                    Thread.onSpinWait();
                }
            }
        });
    }

    private static final class Known implements LeaseListener {
        private final List<Long> ids = new ArrayList<>();

        @Override
        public synchronized void recorded(StoredLease lease) {
            ids.add(lease.id());
        }

        @Override
        public synchronized void ended(long id) {
            ids.remove(id);
        }

        @Override
        public synchronized void replaced(List<StoredLease> leases) {
            ids.clear();
            leases.forEach(this::recorded);
        }
    }

    @Test
    void aKeyThatHasMovedOutlivesItsFormerLease() throws Exception {
        var running = new MvccStore(new MemoryStore());
        try (var batch = running.newBatch()) {
            grant(batch, LEASE);
            batch.put(Requests.put("moved", "").setLease(LEASE).build());
            batch.put(Requests.put("moved", "").build());
            batch.revoke(LeaseRevokeRequest.newBuilder().setID(LEASE).build());
            batch.commit(1);
        }

        assertThat(running.range(Requests.get("moved").build()).getCount()).isOne();
    }
}
