package io.raftkv.server.api.flow;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import java.util.Collection;
import java.util.List;

/** Estimates the memory of a parsed request. Two bytes of its encoding can become an object of fifty bytes. */
final class ParsedSize {

    private static final int OBJECT_BYTES = 64;

    /** The objects of a request up to this size are not counted, because counting would cost more than it is worth. */
    private static final int SMALL_BYTES = 256;

    /** The objects assumed for each part of a Txn: the message, and up to three strings or lists in it. */
    private static final int OBJECTS_OF_A_PART = 4;

    private ParsedSize() {}

    /** The estimated memory of a parsed request and its log entry, in bytes. */
    static long of(Message request) {
        int size = request.getSerializedSize();
        return (long) RequestGate.WEIGHT * size + (size <= SMALL_BYTES ? 0 : OBJECT_BYTES * objectsIn(request));
    }

    /**
     * Counts the objects of a request. Put and Txn are counted without protobuf's reflection, which stalls a connection at its
     * first use and is slow afterwards, too.
     */
    private static long objectsIn(Message request) {
        if (request instanceof PutRequest) {
            return unknownIn(request);
        }
        return request instanceof TxnRequest txn ? objectsInTxn(txn) : objectsByReflection(request);
    }

    private static long objectsInTxn(TxnRequest txn) {
        long objects =
                objectsInPart(txn) + objectsInBranch(txn.getSuccessList()) + objectsInBranch(txn.getFailureList());
        for (var compare : txn.getCompareList()) {
            objects += objectsInPart(compare);
        }
        return objects;
    }

    private static long objectsInBranch(List<RequestOp> branch) {
        long objects = 0;
        for (var operation : branch) {
            long inRequest = switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> objectsInPart(operation.getRequestRange());
                case REQUEST_PUT -> objectsInPart(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> objectsInPart(operation.getRequestDeleteRange());
                case REQUEST_TXN -> objectsInTxn(operation.getRequestTxn());
                case REQUEST_NOT_SET -> 0;
            };
            objects += 1 + unknownIn(operation) + inRequest;
        }
        return objects;
    }

    private static long objectsInPart(Message part) {
        return OBJECTS_OF_A_PART + unknownIn(part);
    }

    private static long unknownIn(Message message) {
        var unknown = message.getUnknownFields();
        return unknown.isEmpty() ? 0 : objectsByReflection(unknown);
    }

    private static long objectsByReflection(Object value) {
        return switch (value) {
            case Message message ->
                1 + objectsByReflection(message.getAllFields().values()) + unknownIn(message);
            case Collection<?> values ->
                values.stream().mapToLong(ParsedSize::objectsByReflection).sum();
            case UnknownFieldSet unknown -> objectsByReflection(unknown.asMap().values());
            case UnknownFieldSet.Field field ->
                2L
                        + field.getVarintList().size()
                        + field.getFixed32List().size()
                        + field.getFixed64List().size()
                        + field.getLengthDelimitedList().size()
                        + field.getGroupList().size()
                        + objectsByReflection(field.getGroupList());
            default -> 1;
        };
    }
}
