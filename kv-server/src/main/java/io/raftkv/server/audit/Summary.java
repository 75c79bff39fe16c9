package io.raftkv.server.audit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.ResponseOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.observe.ClientIdentity;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a call concerns, as JSON. Only the fields that are listed here are copied, so values, passwords and tokens stay
 * out, including those of fields that the API gets later.
 */
final class Summary {

    private static final Set<String> OF_REQUESTS = Set.of(
            "key",
            "range_end",
            "name",
            "user",
            "role",
            "TTL",
            "revision",
            "start_revision",
            "limit",
            "peerURLs",
            "isLearner",
            "action",
            "alarm",
            "perm",
            "permType",
            "leader",
            "create_request",
            "replicas",
            "quota_bytes",
            "rate",
            "add",
            "settings",
            "replace",
            "bump_revision",
            "raise_revision",
            "shrink",
            "version",
            "options",
            "no_password",
            "from",
            "to",
            "machine",
            "undo",
            "dry_run");

    /** Printed in hexadecimal, as kvctl and etcdctl print them. */
    private static final Set<String> IDS = Set.of("ID", "lease", "memberID", "targetID");

    private static final Set<String> OF_RESPONSES = Set.of("deleted", "succeeded", "ID");

    /** A request can hold a million empty operations, which would fill the heap as JSON. */
    private static final int MAX_OPERATIONS = 1_000;

    private final JsonObject request = new JsonObject();
    private final List<Interval> intervals = new ArrayList<>();
    private int omitted;

    Summary(AuditedCall call) {
        if (call.request() instanceof TxnRequest txn) {
            var operations = new JsonArray();
            addOperations(txn, call.response() instanceof TxnResponse response ? response : null, operations);
            request.add("operations", operations);
            if (omitted > 0) {
                request.addProperty("omitted", omitted);
                intervals.clear();
            }
        } else if (call.request() != null) {
            copyRequest(call.request(), request);
        }
    }

    /** The keys, names and ids of the request. */
    JsonObject request() {
        return request;
    }

    /** The keys that the request reads or writes; empty if it names none, or too many to list. */
    List<Interval> intervals() {
        return intervals;
    }

    /** Adds the revision of a response, and what it says about the effect. */
    static void copyResponse(Message response, JsonObject target) {
        for (var field : response.getDescriptorForType().getFields()) {
            if (OF_RESPONSES.contains(field.getName())) {
                add(field.getName(), response.getField(field), target);
            } else if (field.getName().equals("header") && response.getField(field) instanceof ResponseHeader header) {
                target.addProperty("revision", header.getRevision());
            }
        }
    }

    /** Lists the compares, and the operations that were executed. Without a response, lists those of both branches. */
    private void addOperations(TxnRequest txn, @Nullable TxnResponse response, JsonArray target) {
        txn.getCompareList().forEach(compare -> list("Compare", compare, false, target));
        if (response == null) {
            txn.getSuccessList().forEach(operation -> addOperation(operation, null, target));
            txn.getFailureList().forEach(operation -> addOperation(operation, null, target));
            return;
        }
        var executed = response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
        for (int i = 0; i < executed.size(); i++) {
            addOperation(executed.get(i), i < response.getResponsesCount() ? response.getResponses(i) : null, target);
        }
    }

    private void addOperation(RequestOp operation, @Nullable ResponseOp response, JsonArray target) {
        boolean wasExecuted = response != null;
        switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> list("Range", operation.getRequestRange(), false, target);
            case REQUEST_PUT -> list("Put", operation.getRequestPut(), wasExecuted, target);
            case REQUEST_DELETE_RANGE -> {
                var deletion = list("DeleteRange", operation.getRequestDeleteRange(), wasExecuted, target);
                if (response != null && deletion != null) {
                    deletion.addProperty(
                            "deleted", response.getResponseDeleteRange().getDeleted());
                }
            }
            case REQUEST_TXN ->
                addOperations(operation.getRequestTxn(), response == null ? null : response.getResponseTxn(), target);
            case REQUEST_NOT_SET -> {}
        }
    }

    /** Returns null if the list is full. A write is listed even then, so that no client can hide it behind reads. */
    private @Nullable JsonObject list(String method, Message fields, boolean hasWritten, JsonArray target) {
        if (target.size() >= MAX_OPERATIONS && !hasWritten) {
            omitted++;
            return null;
        }
        var operation = new JsonObject();
        operation.addProperty("method", method);
        copyRequest(fields, operation);
        target.add(operation);
        return operation;
    }

    private void copyRequest(Message fields, JsonObject target) {
        if (fields instanceof Permission permission) { // READ is the default, which counts as absent below
            target.addProperty("permType", permission.getPermType().name());
        }
        var key = ByteString.EMPTY;
        var rangeEnd = ByteString.EMPTY;
        for (var field : fields.getAllFields().entrySet()) {
            var name = field.getKey().getName();
            if (!OF_REQUESTS.contains(name) && !IDS.contains(name)) {
                continue;
            }
            if (field.getValue() instanceof Message nested) {
                copyRequest(nested, target);
                continue;
            }
            add(name, field.getValue(), target);
            if (field.getValue() instanceof ByteString bytes) {
                switch (name) {
                    case "key" -> key = bytes;
                    case "range_end" -> rangeEnd = bytes;
                    // The name of a lock or an election is the prefix of its keys.
                    default -> intervals.add(new Interval(bytes.concat(text("/")), bytes.concat(text("0"))));
                }
            }
        }
        if (!key.isEmpty() && !(fields instanceof Permission || fields instanceof AuthRoleRevokePermissionRequest)) {
            intervals.add(new Interval(key, rangeEnd));
        }
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static void add(String name, Object value, JsonObject target) {
        switch (value) {
            case ByteString bytes when bytes.isValidUtf8() -> target.addProperty(name, bytes.toStringUtf8());
            case ByteString bytes ->
                target.addProperty(name + "_base64", Base64.getEncoder().encodeToString(bytes.toByteArray()));
            case Long id when IDS.contains(name) -> target.addProperty(name, Long.toHexString(id));
            case Number number -> target.addProperty(name, number);
            case Boolean isSet -> target.addProperty(name, isSet);
            case EnumValueDescriptor choice -> target.addProperty(name, choice.getName());
            case List<?> all -> {
                var array = new JsonArray();
                all.forEach(each -> array.add(each.toString()));
                target.add(name, array);
            }
            default -> target.addProperty(name, value.toString());
        }
    }

    /** Adds who has made a call. */
    static void copyClient(ClientIdentity client, JsonObject target) {
        if (!client.keyspace().isEmpty()) {
            target.addProperty("keyspace", client.keyspace());
        }
        if (!client.user().isEmpty()) {
            target.addProperty("user", client.user());
        }
        if (!client.certificate().isEmpty()) {
            target.addProperty("certificate", client.certificate());
        }
        target.addProperty("address", client.printedAddress());
    }

    /** One line of JSON. Also escapes the invisible characters that JSON allows but a terminal would obey. */
    static String print(JsonObject object) {
        var json = object.toString();
        var line = new StringBuilder(json.length());
        for (int i = 0; i < json.length(); i++) {
            char next = json.charAt(i);
            if (next > '~' && (Character.isISOControl(next) || Character.getType(next) == Character.FORMAT)) {
                line.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else {
                line.append(next);
            }
        }
        return line.toString();
    }
}
