package io.raftkv.server.api.json;

import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the messages of one method from and to JSON, as etcd does: fields have the names of the {@code .proto} file,
 * and those with default values are left out.
 *
 * @param method a method whose requests are protobuf messages
 */
record JsonMessages(MethodDescriptor<?, ?> method) {

    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    /**
     * Parses the requests in the body of an HTTP request. A stream can have several, one after the other. An empty body
     * is a request without fields.
     *
     * @throws io.grpc.StatusRuntimeException if the text is not valid, or a request has more than {@code maxBytes} when
     *     it is encoded for gRPC
     */
    List<Message> requests(String body, int maxBytes) {
        if (body.isBlank()) {
            return List.of(emptyRequest());
        }
        var requests = new ArrayList<Message>();
        try {
            var texts = new JsonStreamParser(new StringReader(body));
            while (texts.hasNext()) {
                if (!requests.isEmpty() && method.getType().clientSendsOneMessage()) {
                    throw new JsonParseException("there is more text after the first object");
                }
                var request = emptyRequest().newBuilderForType();
                PARSER.merge(texts.next().toString(), request);
                requests.add(request.build());
            }
        } catch (InvalidProtocolBufferException | JsonParseException malformed) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the request is not valid JSON for " + method.getFullMethodName() + ": "
                            + (malformed.getCause() == null ? malformed : malformed.getCause()).getMessage())
                    .asRuntimeException();
        }
        for (var request : requests) {
            if (request.getSerializedSize() > maxBytes) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("grpc: received message larger than max (" + request.getSerializedSize()
                                + " vs. " + maxBytes + ")")
                        .asRuntimeException();
            }
        }
        return requests;
    }

    private Message emptyRequest() {
        return (Message) ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
    }

    /** Appends a response in JSON. Some services send responses that are already encoded for gRPC. */
    void print(Object response, JsonText text) {
        try {
            PRINTER.appendTo(response instanceof ByteString encoded ? decode(encoded) : (Message) response, text);
        } catch (java.io.IOException impossible) {
            throw new IllegalStateException("a response that the server has built cannot be printed", impossible);
        }
    }

    private MessageOrBuilder decode(ByteString encoded) throws InvalidProtocolBufferException {
        var schema = (ProtoMethodDescriptorSupplier) method.getSchemaDescriptor();
        if (schema == null) {
            throw new IllegalStateException(method.getFullMethodName() + " has no schema");
        }
        return DynamicMessage.parseFrom(schema.getMethodDescriptor().getOutputType(), encoded);
    }
}
