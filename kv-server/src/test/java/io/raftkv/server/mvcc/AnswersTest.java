package io.raftkv.server.mvcc;

import static io.raftkv.server.mvcc.Requests.compaction;
import static io.raftkv.server.mvcc.Requests.everything;
import static io.raftkv.server.mvcc.Requests.get;
import static io.raftkv.server.mvcc.Requests.op;
import static io.raftkv.server.mvcc.Requests.put;
import static io.raftkv.server.mvcc.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortOrder;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortTarget;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Which member builds a response, and how large it may be. The effect of a request on the store never depends on this.
 */
class AnswersTest {
    private static final int PAIRS = 100;
    private static final int ROOM = 200_000;

    /** A server with limited memory for responses. */
    private static final class Member {
        final CountingStore counting = new CountingStore();
        final MvccStore store = new MvccStore(counting.store);
        final KvStateMachine machine;

        Member(long maxAnswerBytes) {
            machine = new KvStateMachine(store, new Random(1), maxAnswerBytes);
            for (int i = 0; i < PAIRS; i++) {
                apply(InternalRequest.newBuilder().setPut(put("key-" + i, "v".repeat(1_000))), true);
            }
            counting.takeMoves();
        }

        KvResult apply(InternalRequest.Builder request, boolean isAwaited) {
            var payload = request.build().toByteString().asReadOnlyByteBuffer();
            var entry = new LogEntry(machine.appliedIndex() + 1, 1, EntryType.COMMAND, 0, 0, payload);
            return machine.apply(List.of(entry), position -> isAwaited).getFirst();
        }
    }

    @Test
    void onlyTheMemberThatIsWaitedForReadsWhatATxnAsksFor() throws KvException {
        var asked = new Member(Long.MAX_VALUE);
        var other = new Member(Long.MAX_VALUE);
        var request = InternalRequest.newBuilder().setTxn(rangesAndAPut(40));

        var answer = asked.apply(request, true).answer(TxnResponse.class);
        assertThat(answer.getResponses(39).getResponseRange().getKvsCount()).isEqualTo(PAIRS);
        assertThat(asked.counting.takeMoves()).isGreaterThan(40 * PAIRS);

        other.apply(request, false);
        assertThat(other.counting.takeMoves()).isLessThan(10);
        assertThat(other.store.hash(0)).isEqualTo(asked.store.hash(0));
    }

    @Test
    void txnWhoseAnswerOutgrowsItsRoomIsCarriedOutAndSaysSo() throws KvException {
        var small = new Member(ROOM);
        var large = new Member(Long.MAX_VALUE);
        var request = InternalRequest.newBuilder().setTxn(rangesAndAPut(40));

        var result = small.apply(request, true);
        large.apply(request, true);

        assertThatThrownBy(() -> result.answer(TxnResponse.class))
                .isInstanceOf(KvException.class)
                .hasMessageStartingWith("etcdserver: the request was executed");
        assertThat(small.counting.takeMoves()).as("gives up early").isLessThan(4 * PAIRS);
        assertThat(small.store.hash(0)).isEqualTo(large.store.hash(0));
        assertThat(small.store.range(get("written").build()).getCount()).isEqualTo(1);
    }

    @Test
    void ourOwnErrorsBeginWithTheWordsThatReleasedClientsLookFor() {
        assertThat(KvError.ANSWER_TOO_LARGE.text()).startsWith("etcdserver: the response is too large");
        assertThat(KvError.SESSION_UNKNOWN.text()).startsWith("raft-kv: unknown session");
    }

    @Test
    void rangeOfAReadThatOutgrowsItsRoomIsRefusedAndOneWithALimitIsAnswered() throws KvException {
        var store = new Member(ROOM).store;
        assertThat(store.keys()
                        .range(everything().build(), Caller.MEMBER, new Reservation(ROOM))
                        .getKvsCount())
                .isEqualTo(PAIRS);
        for (var tooLarge :
                List.of(everything(), everything().setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.DESCEND))) {
            assertThatThrownBy(() -> store.keys().range(tooLarge.build(), Caller.MEMBER, new Reservation(ROOM / 4)))
                    .isInstanceOf(KvException.class)
                    .hasMessageContaining("with a limit");
            assertThat(store.keys()
                            .range(tooLarge.setLimit(10).build(), Caller.MEMBER, new Reservation(ROOM / 4))
                            .getKvsCount())
                    .isEqualTo(10);
        }
        assertThat(store.keys()
                        .range(everything().setKeysOnly(true).build(), Caller.MEMBER, new Reservation(ROOM / 4))
                        .getKvsCount())
                .isEqualTo(PAIRS);
        assertThatThrownBy(() -> store.keys()
                        .readOnlyTxn(txn(op(everything())).build(), Caller.MEMBER, new Reservation(ROOM / 4)))
                .hasMessageContaining("with a limit");
    }

    @Test
    void deletingAnIntervalAgainInOneTxnDoesNotWalkOverWhatItHasDeleted() throws KvException {
        var member = new Member(Long.MAX_VALUE);
        var request = TxnRequest.newBuilder();
        for (int i = 0; i < 100; i++) {
            request.addSuccess(op(Requests.delete("key-").setRangeEnd(Requests.bytes("kez" + i))));
        }
        var answer =
                member.apply(InternalRequest.newBuilder().setTxn(request), true).answer(TxnResponse.class);
        assertThat(answer.getResponses(0).getResponseDeleteRange().getDeleted()).isEqualTo(PAIRS);
        assertThat(answer.getResponses(99).getResponseDeleteRange().getDeleted())
                .isZero();
        assertThat(member.counting.takeMoves()).isLessThan(10 * PAIRS);
    }

    @Test
    void keysBeyondOneBatchAreDeletedToo() throws KvException {
        var member = new Member(Long.MAX_VALUE);
        for (int i = 0; i < 2_500; i++) {
            member.apply(InternalRequest.newBuilder().setPut(put("more-" + i, "")), false);
        }
        var request = InternalRequest.newBuilder()
                .setDeleteRange(Requests.delete("a", "z").setPrevKv(true));
        var answer = member.apply(request, true).answer(DeleteRangeResponse.class);
        assertThat(answer.getDeleted()).isEqualTo(2_500 + PAIRS);
        assertThat(answer.getPrevKvsCount()).isEqualTo(2_500 + PAIRS);
        assertThat(member.store.range(everything().build()).getCount()).isZero();
        assertThat(member.store.state().revision()).isEqualTo(2 + PAIRS + 2_500);
        member.apply(InternalRequest.newBuilder().setCompaction(compaction(3)), false);
    }

    private static TxnRequest.Builder rangesAndAPut(int ranges) {
        var request = TxnRequest.newBuilder();
        for (int i = 0; i < ranges; i++) {
            request.addSuccess(op(everything()));
        }
        return request.addSuccess(op(put("written", "v")));
    }

    private static final class Reservation implements ResponseLimit {
        private long left;

        Reservation(long left) {
            this.left = left;
        }

        @Override
        public boolean take(long bytes) {
            left -= bytes;
            return left >= 0;
        }
    }
}
