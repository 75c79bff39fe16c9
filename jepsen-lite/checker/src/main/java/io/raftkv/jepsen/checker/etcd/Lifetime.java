package io.raftkv.jepsen.checker.etcd;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests that may have created or removed something that has no revision, such as a lease or an alarm. Only their
 * order in real time shows whether it exists.
 */
final class Lifetime {
    private final List<EtcdCall> creations = new ArrayList<>();
    private final List<EtcdCall> removals = new ArrayList<>();

    /** Adds a request that has not failed. */
    void add(EtcdCall call, boolean isCreation) {
        (isCreation ? creations : removals).add(call);
    }

    /** The creation that proves that it exists from the beginning to the end of another request; null if none does. */
    @Nullable
    EtcdCall presentDuring(EtcdCall call) {
        for (EtcdCall creation : creations) {
            if (creation.end() < call.begin() && isUndisturbed(creation, call, removals)) {
                return creation;
            }
        }
        return null;
    }

    /** The removal that proves that it is absent from the beginning to the end of another request; null if none does. */
    @Nullable
    EtcdCall absentDuring(EtcdCall call) {
        for (EtcdCall removal : removals) {
            if (removal.end() < call.begin() && isUndisturbed(removal, call, creations)) {
                return removal;
            }
        }
        return null;
    }

    /** Whether it may exist at some moment of another request. */
    boolean isPossibleDuring(EtcdCall call) {
        return creations.stream().anyMatch(creation -> creation.begin() < call.end()) && absentDuring(call) == null;
    }

    /** Whether none of the opposite requests can take effect between a change and the end of a later request. */
    private static boolean isUndisturbed(EtcdCall change, EtcdCall later, List<EtcdCall> opposite) {
        for (EtcdCall other : opposite) {
            if (other.begin() != later.begin() && other.end() > change.begin() && other.begin() < later.end()) {
                return false;
            }
        }
        return true;
    }
}
