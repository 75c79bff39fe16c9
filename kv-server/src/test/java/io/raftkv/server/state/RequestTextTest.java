package io.raftkv.server.state;

import static io.raftkv.server.mvcc.Requests.delete;
import static io.raftkv.server.mvcc.Requests.get;
import static io.raftkv.server.mvcc.Requests.op;
import static io.raftkv.server.mvcc.Requests.put;
import static io.raftkv.server.mvcc.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.SessionWrite;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** What a trace says about the entries of a log. */
class RequestTextTest {

    @Test
    void requestIsNamedWithItsKeys() {
        assertThat(text(put("greeting", "hello"))).isEqualTo("put greeting hello");
        assertThat(text(InternalRequest.newBuilder().setDeleteRange(delete("greeting"))))
                .isEqualTo("del greeting");
        assertThat(text(InternalRequest.newBuilder()
                        .setSessionWrite(SessionWrite.newBuilder()
                                .setWrite(InternalRequest.newBuilder().setPut(put("a", "1"))))))
                .isEqualTo("put a 1");
    }

    @Test
    void transactionIsNamedWithItsConditionAndBothBranches() {
        TxnRequest request = txn(op(put("r", "2")))
                .addCompare(Compare.newBuilder().setKey(ByteString.copyFromUtf8("r")))
                .addFailure(op(get("r")))
                .build();
        assertThat(text(InternalRequest.newBuilder().setTxn(request))).isEqualTo("txn if r: put r 2 else get r");
    }

    @Test
    void passwordsAreNotWritten() {
        var user = AuthUserAddRequest.newBuilder().setName("root").setHashedPassword("secret");
        assertThat(text(InternalRequest.newBuilder().setUserAdd(user))).isEqualTo("user add");
    }

    @Test
    void textOfUsersIsShortenedAndEscaped() {
        assertThat(text(put("two words", ""))).isEqualTo("put \"two words\" \"\"");
        assertThat(text(put("schlüssel", "€".repeat(1000)))).isEqualTo("put schlüssel " + "€".repeat(24) + "…");
        String family = "👨‍👩‍👧‍👦";
        assertThat(text(put("k".repeat(40) + "1", family.repeat(25))))
                .isEqualTo("put " + "k".repeat(40) + "1 " + family.repeat(24) + "…");
        assertThat(text(put("a\u200db", "\u200d"))).isEqualTo("put a\\u200db \\u200d");
        assertThat(text(put("a\nb", "\u202eabc"))).isEqualTo("put a\\x0ab \\u202eabc");
        assertThat(text(PutRequest.newBuilder().setKey(ByteString.copyFrom(new byte[] {'k', (byte) 0xff, 0}))))
                .isEqualTo("put k\\xff\\x00 \"\"");
    }

    @Test
    void unreadableCommandHasOnlyALength() {
        assertThat(new RequestText().of(ByteBuffer.wrap(new byte[] {1, 2, 3}))).isEqualTo("3 bytes");
    }

    private static String text(PutRequest.Builder put) {
        return text(InternalRequest.newBuilder().setPut(put));
    }

    private static String text(InternalRequest.Builder request) {
        return new RequestText().of(request.build().toByteString().asReadOnlyByteBuffer());
    }
}
