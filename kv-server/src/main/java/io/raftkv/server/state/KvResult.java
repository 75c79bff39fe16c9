package io.raftkv.server.state;

import com.google.protobuf.Message;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;

/** The result of applying a request; the same on every server, except for the header of its response. */
public sealed interface KvResult {

    /**
     * The response.
     *
     * @param type the response type of the request
     * @throws KvException if the request was refused, or there is no response
     */
    <T extends Message> T answer(Class<T> type) throws KvException;

    /**
     * The request was executed.
     *
     * @param response a PutResponse, DeleteRangeResponse, TxnResponse or CompactionResponse; or the response to one of
     *     the server's own requests, see {@link ApplyBatch}
     */
    record Done(Message response) implements KvResult {
        @Override
        public <T extends Message> T answer(Class<T> type) {
            return type.cast(response);
        }
    }

    /**
     * The request was executed, but has no response, because no client waited for one on this member or because it
     * exceeded its memory limit.
     */
    record Unanswered() implements KvResult {
        @Override
        public <T extends Message> T answer(Class<T> type) throws KvException {
            throw new KvException(KvError.DONE_BUT_ANSWER_TOO_LARGE);
        }
    }

    /**
     * The request was refused and changed nothing.
     *
     * @param error the reason
     */
    record Refused(KvError error) implements KvResult {
        @Override
        public <T extends Message> T answer(Class<T> type) throws KvException {
            throw new KvException(error);
        }
    }
}
