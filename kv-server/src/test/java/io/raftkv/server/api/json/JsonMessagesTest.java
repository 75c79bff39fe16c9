package io.raftkv.server.api.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import org.junit.jupiter.api.Test;

class JsonMessagesTest {

    @Test
    void lineBreaksAreIgnoredInNestedBytesButKeptInText() {
        var txn = new JsonMessages(KVGrpc.getTxnMethod());
        var login = new JsonMessages(AuthGrpc.getAuthenticateMethod());

        assertThat(txn.requests("{\"success\":[{\"requestRange\":{\"range_end\":\"Zm9v\\n\"}}]}", 100))
                .isEqualTo(txn.requests("{\"success\":[{\"requestRange\":{\"range_end\":\"Zm9v\"}}]}", 100));
        assertThat(login.requests("{\"password\":\"a\\n\"}", 100))
                .isNotEqualTo(login.requests("{\"password\":\"a\"}", 100));
    }

    /** It would be stored as a question mark. */
    @Test
    void halfOfASurrogatePairIsRefused() {
        var login = new JsonMessages(AuthGrpc.getAuthenticateMethod());

        assertThatThrownBy(() -> login.requests("{\"password\":\"\\udce4\"}", 100))
                .hasMessageContaining("password has half of a surrogate pair");
        assertThat(login.requests("{\"password\":\"\\ud83d\\ude00\"}", 100)).hasSize(1);
    }
}
