package io.raftkv.server.mvcc;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.ResponseOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.store.ReadView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Executes a Txn in three steps: choose the branches, validate their operations, execute them. All refusals happen
 * before the first write, so the Txn is atomic. The size of the response is not a reason to refuse it, because only the
 * member with the waiting client builds a response, and the others execute the Txn in any case.
 */
public record TxnRunner(Source source, ResponseSize answer) {

    /** What a Txn reads: a {@link RevisionWriter} or, if the Txn is read-only, a {@link RangeReader}. */
    public sealed interface Source permits RevisionWriter, RangeReader {
        /** The state that is read. */
        ReadView view();

        /** The keys of an interval at a readable revision. It ends the previous scan. */
        KeyScan scan(Interval interval, long at);

        /** The current revision for reads. */
        long revision();

        /** The lowest readable revision. */
        long compactedRevision();

        /** The response to a Range request, without a header. */
        RangeResponse.Builder range(RangeRequest request, ResponseSize answer) throws KvException;
    }

    /**
     * The branches that a Txn executes. They are chosen for the Txn and all nested ones before anything is written, so
     * compares never see the Txn's own writes.
     *
     * @param succeeded whether every compare was true
     * @param operations the chosen branch
     * @param nested a plan for each Txn among the operations, in order
     */
    private record Plan(boolean succeeded, List<RequestOp> operations, List<Plan> nested) {}

    /** Executes a Txn. The response has no header. */
    public TxnResponse.Builder run(TxnRequest request) throws KvException {
        var plan = choose(request);
        check(plan);
        return execute(plan);
    }

    /** Evaluates the compares of a Txn, and those of the nested Txns in the chosen branch. */
    private Plan choose(TxnRequest request) {
        boolean succeeded = true;
        for (var compare : request.getCompareList()) {
            succeeded = succeeded && TxnCompare.holds(compare, source);
        }
        List<RequestOp> chosen = succeeded ? request.getSuccessList() : request.getFailureList();
        List<Plan> nested = new ArrayList<>();
        for (RequestOp operation : chosen) {
            if (operation.hasRequestTxn()) {
                nested.add(choose(operation.getRequestTxn()));
            }
        }
        return new Plan(succeeded, chosen, nested);
    }

    /** Refuses the first impossible operation in the order of the request, as etcd 3.7 does. */
    private void check(Plan plan) throws KvException {
        Iterator<Plan> nested = plan.nested().iterator();
        for (RequestOp operation : plan.operations()) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE ->
                    RangeReader.check(operation.getRequestRange(), source.revision(), source.compactedRevision());
                case REQUEST_PUT -> writer().check(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> {}
                case REQUEST_TXN -> check(nested.next());
                case REQUEST_NOT_SET -> throw new KvException(KvError.KEY_NOT_FOUND);
            }
        }
    }

    private TxnResponse.Builder execute(Plan plan) throws KvException {
        var response = TxnResponse.newBuilder().setSucceeded(plan.succeeded());
        Iterator<Plan> nested = plan.nested().iterator();
        for (RequestOp operation : plan.operations()) {
            ResponseOp result = execute(operation, nested);
            if (answer.addOperation()) {
                response.addResponses(result);
            }
        }
        return response;
    }

    private ResponseOp execute(RequestOp operation, Iterator<Plan> nested) throws KvException {
        var response = ResponseOp.newBuilder();
        switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> response.setResponseRange(range(operation.getRequestRange()));
            case REQUEST_PUT ->
                response.setResponsePut(writer().put(operation.getRequestPut()).setHeader(header()));
            case REQUEST_DELETE_RANGE ->
                response.setResponseDeleteRange(
                        writer().deleteRange(operation.getRequestDeleteRange()).setHeader(header()));
            case REQUEST_TXN -> response.setResponseTxn(execute(nested.next()).setHeader(header()));
            case REQUEST_NOT_SET -> throw new KvException(KvError.KEY_NOT_FOUND);
        }
        return response.build();
    }

    private RangeResponse range(RangeRequest request) throws KvException {
        if (!answer.isWanted()) {
            return RangeResponse.getDefaultInstance();
        }
        var response = source.range(request, answer).setHeader(header()).build();
        answer.addCount(response.getCount());
        return response;
    }

    /** As in etcd, the headers inside a response contain only the revision. */
    private ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(source.revision()).build();
    }

    private RevisionWriter writer() {
        if (source instanceof RevisionWriter writer) {
            return writer;
        }
        throw new IllegalArgumentException("a Txn with writes was executed as a read; it must be proposed");
    }
}
