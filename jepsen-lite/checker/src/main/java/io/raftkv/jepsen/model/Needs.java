package io.raftkv.jepsen.model;

import io.raftkv.jepsen.model.Accounts.Grant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The permissions that a request of etcd's API needs while authentication is enabled. */
public final class Needs {

    private static final String NUL = "\0";

    /** Higher than every key. */
    private static final String BEYOND = "\uffff";

    /** A key, or an interval of keys, as in etcd's requests. */
    record Keys(String key, String rangeEnd) {

        static Keys of(EtcdMessage message) {
            return new Keys(message.text("key"), message.text("rangeEnd"));
        }

        /** The first key after these. */
        String end() {
            return rangeEnd.isEmpty() ? key + NUL : rangeEnd.equals(NUL) ? BEYOND : rangeEnd;
        }

        boolean isEmpty() {
            return key.compareTo(end()) >= 0;
        }
    }

    private record Right(boolean isWrite, Keys keys) {

        /** Several permissions may cover an interval together. */
        boolean isIn(List<Grant> grants) {
            var granted = grants.stream()
                    .filter(grant ->
                            isWrite ? !grant.type().isEmpty() : !grant.type().equals("WRITE"))
                    .map(grant -> new Keys(grant.key(), grant.rangeEnd()))
                    .sorted(Comparator.comparing(Keys::key))
                    .toList();
            String covered = keys.key;
            for (Keys next : granted) {
                if (next.key.compareTo(covered) <= 0 && next.end().compareTo(covered) > 0) {
                    covered = next.end();
                }
            }
            return covered.compareTo(keys.end()) >= 0;
        }
    }

    private final String function;
    private final EtcdMessage request;
    private final List<String> leased;
    private final List<Right> certain = new ArrayList<>();

    /** Permissions that a server may ask for in addition. */
    private final List<Right> possible = new ArrayList<>();

    /**
     * The needs of a request.
     *
     * @param leased the keys of the lease that the request names
     * @throws IllegalArgumentException if the function is unknown
     */
    public Needs(String function, EtcdMessage request, List<String> leased) {
        this.function = function;
        this.request = request;
        this.leased = List.copyOf(leased);
        add(function, request);
    }

    /** Whether the role root is needed, except for questions about oneself. */
    public boolean isAdministrative() {
        return Accounts.CHANGES.contains(function) || Accounts.READS.contains(function) || function.equals("Compact");
    }

    /** Whether a server must allow the request to this user. */
    public boolean mustBeAllowed(Accounts accounts, String user) {
        return isAllowed(accounts, user, Stream.concat(certain.stream(), possible.stream()));
    }

    /** Whether a server may allow the request to this user. */
    public boolean mayBeAllowed(Accounts accounts, String user) {
        return isAllowed(accounts, user, certain.stream());
    }

    private boolean isAllowed(Accounts accounts, String user, Stream<Right> permissions) {
        if (accounts.rolesOf(user).contains(Accounts.ROOT)) {
            return true;
        }
        if (isAdministrative()) {
            return (function.equals("UserGet") && request.text("name").equals(user))
                    || (function.equals("RoleGet") && accounts.rolesOf(user).contains(request.text("role")));
        }
        List<Grant> grants = accounts.grantsOf(user);
        return permissions.allMatch(right -> right.isIn(grants));
    }

    private void add(String kind, EtcdMessage message) {
        Keys keys = Keys.of(message);
        switch (kind) {
            case "Range", "RangeStream", "Watch", "requestRange" -> certain.add(new Right(false, keys));
            case "Put", "DeleteRange", "Unlock", "requestPut", "requestDeleteRange" -> {
                certain.add(new Right(true, keys));
                if (message.isSet("prevKv")) {
                    certain.add(new Right(false, keys));
                }
                if (message.number("lease") != 0) {
                    certain.addAll(ofLease(true));
                }
            }
            case "Txn", "requestTxn" -> {
                message.messages("compare").forEach(compare -> certain.add(new Right(false, Keys.of(compare))));
                Stream.concat(message.messages("success").stream(), message.messages("failure").stream())
                        .map(EtcdMessage::only)
                        .forEach(operation -> add(operation.getKey(), operation.getValue()));
            }
            case "LeaseRevoke", "LeaseKeepAlive" -> certain.addAll(ofLease(true));
            case "LeaseTimeToLive" -> certain.addAll(message.isSet("keys") ? ofLease(false) : List.of());
            case "LeaseLeases" -> {
                certain.addAll(ofLease(false));
                possible.add(new Right(false, new Keys(NUL, NUL))); // for the keys of other leases
            }
            case "Leader", "Observe" -> certain.add(new Right(false, lineOf(message)));
            case "Lock", "Campaign" -> addChangeOfLine(lineOf(message));
            case "Proclaim", "Resign" -> addChangeOfLine(Keys.of(message.message("leader")));
            default -> {
                if (!isAdministrative() && !kind.equals("LeaseGrant")) {
                    throw new IllegalArgumentException("a function of etcd's API, but found " + kind);
                }
            }
        }
    }

    private void addChangeOfLine(Keys keys) {
        certain.add(new Right(false, keys));
        certain.add(new Right(true, keys));
        possible.addAll(ofLease(true));
    }

    private static Keys lineOf(EtcdMessage message) {
        return new Keys(message.text("name") + "/", message.text("name") + "0");
    }

    private List<Right> ofLease(boolean isWrite) {
        return leased.stream().map(key -> new Right(isWrite, new Keys(key, ""))).toList();
    }
}
