package io.raftkv.jepsen.workload;

import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.checker.AuthChecker;
import io.raftkv.jepsen.checker.ElectionChecker;
import io.raftkv.jepsen.model.Accounts;
import io.raftkv.jepsen.model.EtcdStore;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.jepsen.workload.internal.UnknownOutcomeException;
import io.raftkv.raft.node.RaftNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One operation of the {@link AuthWorkload}: a client asks a {@link Question} with a token. A refusal is an answer like any
 * other here. Thread-safe.
 */
final class Visit {

    /** The header with a token, and the field for it in the answer to a login. */
    static final String TOKEN = "token";

    /** Longer than any operation, so that a lease keeps its keys until it is revoked. */
    private static final long TTL = 600;

    /** The refusals that say something about the permissions or the accounts. Those at the end follow the check of permissions. */
    private static final List<String> REFUSALS = Stream.of(
                    AuthChecker.UNIDENTIFIED,
                    Accounts.REASONS,
                    List.of(AuthChecker.DENIED, Accounts.NOT_ENABLED, Accounts.LOGIN_FAILED),
                    List.of(EtcdStore.COMPACTED_REVISION, ElectionChecker.NOT_LEADER, ElectionChecker.NO_LEADER))
            .flatMap(reasons -> reasons.stream())
            .toList();

    /**
     * A token.
     *
     * @param number names it in the history; 0 if no server has issued it
     */
    record Login(String user, long number, String token) {

        static final Login NOBODY = new Login("", 0, "");

        Login forged() {
            return token.isEmpty()
                    ? this
                    : new Login(user, 0, (token.charAt(0) == 'B' ? "C" : "B") + token.substring(1));
        }

        Rpc on(Rpc rpc) {
            return token.isEmpty() ? rpc : rpc.with(TOKEN, token);
        }
    }

    /** The action of an {@link Attempt}, by which the workload finds its visit again. */
    record Action(Visit visit, Runnable onStart) implements Function<Store, CompletableFuture<Answer>> {
        @Override
        public CompletableFuture<Answer> apply(Store store) {
            onStart.run();
            return Rpc.at(store, visit::perform);
        }
    }

    private final Question question;
    private final Login login;
    private final Login root;
    private final long number;
    private final boolean catchesUp;

    private volatile String newToken = "";
    private volatile boolean wasUnidentified;
    private volatile boolean hasEnded;

    /**
     * Prepares a visit.
     *
     * @param root grants the lease of the question
     * @param number of the operation; positive
     * @param catchesUp whether the server must first apply everything that is committed
     */
    Visit(Question question, Login login, Login root, long number, boolean catchesUp) {
        this.question = question;
        this.login = login;
        this.root = root;
        this.number = number;
        this.catchesUp = catchesUp;
    }

    /** The known refusal in the text of an error; empty if there is none. */
    static String refusalIn(String text) {
        return REFUSALS.stream().filter(text::contains).findFirst().orElse("");
    }

    Attempt attempt(Runnable onStart) {
        var argument =
                new TreeMap<String, Object>(Map.of("request", question.request().fields()));
        if (question.function().equals("Authenticate")) {
            argument.put("login", number);
        } else if (!login.user.isEmpty()) {
            argument.putAll(Map.of("user", login.user, "login", login.number));
        }
        if (catchesUp) {
            argument.put("caughtUp", true);
        }
        if (question.lease() != 0) {
            argument.put("leased", question.leased());
        }
        return new Attempt(question.function(), null, argument, new Action(this, onStart));
    }

    Question question() {
        return question;
    }

    Login login() {
        return login;
    }

    /** The token that this visit has obtained. */
    Optional<Login> newLogin() {
        return newToken.isEmpty()
                ? Optional.empty()
                : Optional.of(new Login(question.request().text("name"), number, newToken));
    }

    /** Whether the server has refused the token, or its absence. */
    boolean wasUnidentified() {
        return wasUnidentified;
    }

    /** Notes that the client waits no longer. */
    void end() {
        hasEnded = true;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    private CompletableFuture<Answer> perform(Rpc rpc) {
        var answer = prepare(rpc)
                .exceptionally(failure -> {
                    Throwable cause = RaftNode.causeOf(failure);
                    throw cause instanceof UnknownOutcomeException unknown
                            ? unknown
                            : new NotDoneException("not prepared: " + cause.getMessage());
                })
                .thenCompose(prepared -> question.send()
                        .apply(login.on(rpc))
                        .exceptionallyCompose(failure -> refusal(rpc, RaftNode.causeOf(failure))))
                .thenApply(fields -> {
                    var plain = new TreeMap<>(fields);
                    newToken = plain.remove(TOKEN) instanceof String token ? token : "";
                    return new Answer(plain);
                });
        return question.lease() == 0
                ? answer
                : answer.whenComplete((value, failure) -> {
                    // A request without an answer may still arrive, but then nothing depends on the lease any more.
                    var _ = Handovers.revoke(root.on(rpc), question.lease());
                });
    }

    /** A server that has granted the lease has caught up, too. */
    private CompletableFuture<?> prepare(Rpc rpc) {
        if (question.lease() == 0) {
            return catchesUp ? AccountGenerator.status().send().apply(rpc) : CompletableFuture.completedFuture(null);
        }
        var grant = LeaseGrantRequest.newBuilder().setID(question.lease()).setTTL(TTL);
        var puts = TxnRequest.newBuilder();
        question.leased().forEach(key -> puts.addSuccess(Etcd.op(Etcd.put(key, "", question.lease()))));
        return root.on(rpc)
                .ask(LeaseGrpc.getLeaseGrantMethod(), grant.build())
                .thenCompose(granted -> root.on(rpc).ask(KVGrpc.getTxnMethod(), puts.build()));
    }

    private CompletableFuture<Map<String, Object>> refusal(Rpc rpc, Throwable failure) {
        String refusal = refusalIn(String.valueOf(failure.getMessage()));
        wasUnidentified = AuthChecker.UNIDENTIFIED.contains(refusal);
        // etcd forgets tokens when it restarts, and refuses a request that overlaps with any change of accounts.
        if (refusal.isEmpty() || (wasUnidentified && login.number != 0 && !rpc.isRaftKv())) {
            return CompletableFuture.failedFuture(failure);
        }
        boolean mayRefuse = !rpc.isRaftKv() && question.function().equals("AuthStatus"); // etcd 3.5 tells only root
        Map<String, Object> refused =
                mayRefuse ? Map.of(EtcdStore.REFUSED, refusal, "excused", true) : Map.of(EtcdStore.REFUSED, refusal);
        if (question.lease() == 0) {
            return CompletableFuture.completedFuture(refused);
        }
        var reads = TxnRequest.newBuilder();
        question.leased().forEach(key -> reads.addSuccess(Etcd.op(Etcd.get(key))));
        return root.on(rpc)
                .ask(KVGrpc.getTxnMethod(), reads.build())
                .handle((read, unread) -> read == null
                        ? refused
                        : Map.of(
                                EtcdStore.REFUSED,
                                refusal,
                                "left",
                                read.getResponsesList().stream()
                                        .flatMap(response -> response.getResponseRange().getKvsList().stream())
                                        .map(Etcd::key)
                                        .toList()));
    }
}
