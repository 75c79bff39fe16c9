package io.raftkv.server.api.flow;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import java.util.Collection;

/** Estimates the memory of a parsed request. Two bytes of its encoding can become an object of fifty. */
final class ParsedSize {

    private static final int OBJECT_BYTES = 64;

    /** Counting the objects of a smaller request would cost more than it is worth. */
    private static final int SMALL_BYTES = 256;

    private ParsedSize() {}

    static long of(Message request) {
        int size = request.getSerializedSize();
        boolean isFlat = size <= SMALL_BYTES
                || (request instanceof PutRequest && request.getUnknownFields().isEmpty());
        return (long) RequestGate.WEIGHT * size + (isFlat ? 0 : OBJECT_BYTES * objectsIn(request));
    }

    private static long objectsIn(Object value) {
        return switch (value) {
            case Message message ->
                1 + objectsIn(message.getAllFields().values()) + objectsIn(message.getUnknownFields());
            case Collection<?> values ->
                values.stream().mapToLong(ParsedSize::objectsIn).sum();
            case UnknownFieldSet unknown -> objectsIn(unknown.asMap().values());
            case UnknownFieldSet.Field field ->
                2L
                        + field.getVarintList().size()
                        + field.getFixed32List().size()
                        + field.getFixed64List().size()
                        + field.getLengthDelimitedList().size()
                        + field.getGroupList().size()
                        + objectsIn(field.getGroupList());
            default -> 1;
        };
    }
}
