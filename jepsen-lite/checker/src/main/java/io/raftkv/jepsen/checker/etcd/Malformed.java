package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.model.EtcdMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds writes that were accepted although every store must refuse them, whatever it holds. */
public final class Malformed {
    private Malformed() {}

    /** Why a request should have been refused; null if it was, or if it is well-formed. */
    public static @Nullable Contradiction contradiction(EtcdCall call) {
        if (!call.isAnswered() || call.isRefused() || !call.mayWrite() || call.is("LeaseRevoke")) {
            return null;
        }
        String fault = Contradiction.first(call.parts(), Malformed::faultOf);
        if (fault == null && call.is("Txn")) {
            fault = writtenTwice(call.request());
        }
        return fault == null
                ? null
                : new Contradiction("malformed", call + " is accepted, although it " + fault, call, null, null);
    }

    private static @Nullable String faultOf(EtcdCall.Part part) {
        EtcdMessage request = part.request();
        if (request.text("key").isEmpty()) {
            return "has an empty key";
        }
        if (request.isSet("ignoreValue") && !request.text("value").isEmpty()) {
            return "both sets and keeps a value";
        }
        return request.isSet("ignoreLease") && request.number("lease") != 0 ? "both sets and keeps a lease" : null;
    }

    /** Looks only at what every etcd refuses: conflicts of an outermost operation with another one of its branch. */
    private static @Nullable String writtenTwice(EtcdMessage transaction) {
        for (String branch : List.of("success", "failure")) {
            List<EtcdCall.Part> operations =
                    transaction.messages(branch).stream().map(EtcdCall.Part::of).toList();
            for (int i = 0; i < operations.size(); i++) {
                for (int j = 0; j < operations.size(); j++) {
                    EtcdCall.Part one = operations.get(i);
                    if (i != j
                            && operations.get(j).parts().stream()
                                    .anyMatch(other -> overwrites(one, other) || overwrites(other, one))) {
                        return "writes a key twice";
                    }
                }
            }
        }
        return null;
    }

    private static boolean overwrites(EtcdCall.Part write, EtcdCall.Part put) {
        return put.is("Put")
                && (write.is("Put") || write.is("DeleteRange"))
                && !write.request().text("rangeEnd").equals("\0")
                && write.request().covers(put.request().text("key"));
    }
}
