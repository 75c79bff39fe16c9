package io.raftkv.server.api.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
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
     * Decodes the body of an HTTP request.
     *
     * @throws io.grpc.StatusRuntimeException if it is not UTF-8. A replacement character would make different passwords equal
     */
    static String text(ByteBuf body) {
        if (!ByteBufUtil.isText(body, StandardCharsets.UTF_8)) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the request is not UTF-8; convert it to that encoding")
                    .asRuntimeException();
        }
        return body.toString(StandardCharsets.UTF_8);
    }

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
                PARSER.merge(
                        checked(texts.next(), request.getDescriptorForType()).toString(), request);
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
        return List.copyOf(requests);
    }

    /** Makes protobuf's parser read the strings in an object as etcd's does. Changes the object in place. */
    private static JsonElement checked(JsonElement json, Descriptor type) {
        if (json instanceof JsonObject object) {
            for (var member : object.entrySet()) {
                for (var field : type.getFields()) {
                    if (member.getKey().equals(field.getName())
                            || member.getKey().equals(field.getJsonName())) {
                        member.setValue(checkedValue(member.getValue(), field));
                    }
                }
            }
        }
        return json;
    }

    private static JsonElement checkedValue(JsonElement value, FieldDescriptor field) {
        if (value instanceof JsonArray array) {
            array.asList().replaceAll(element -> checkedValue(element, field));
        } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            return checked(value, field.getMessageType());
        } else if (value instanceof JsonPrimitive text && text.isString()) {
            if (field.getType() == FieldDescriptor.Type.BYTES) {
                // Many encoders of base64 break their lines.
                return new JsonPrimitive(text.getAsString().replace("\n", "").replace("\r", ""));
            }
            if (!StandardCharsets.UTF_8.newEncoder().canEncode(text.getAsString())) {
                throw new JsonParseException(field.getName() + " has half of a surrogate pair, which is no character");
            }
        }
        return value;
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
