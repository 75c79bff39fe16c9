package io.raftkv.jepsen.sim;

import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.LockResponse;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.server.kv.SessionTicket;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.MvccStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Builds of the server with one mistake each. */
public final class PlantedMistakes {

    /** The leader, or a former leader, answers reads without asking a majority. */
    public static final Build LOCAL_READS = new Build() {
        @Override
        public Store frontEnd(Store usual, MvccStore store) {
            return new LocalReads(usual, store);
        }
    };

    /** A write is acknowledged before it is committed. */
    public static final Build EARLY_ACKNOWLEDGEMENT = new Build() {
        @Override
        public Store frontEnd(Store usual, MvccStore store) {
            return new EarlyAcknowledgement(usual);
        }
    };

    /** After a restart, a server applies entries again. */
    public static final Build ENTRIES_APPLIED_AGAIN = new Build() {
        @Override
        public StateMachine<KvResult> stateMachine(StateMachine<KvResult> usual, MvccStore store) {
            // Like a state machine that stores its applied index separately from its data.
            var forgot = new AtomicBoolean();
            return new ChangedStateMachine(usual, commands -> {
                if (usual.appliedIndex() > 0 && !forgot.getAndSet(true)) {
                    usual.apply(commands);
                }
            });
        }
    };

    /** Writes are not guarded by the token of the lock that protects them. */
    public static final Build LOCK_WITHOUT_TOKEN = new Build() {
        @Override
        public Store frontEnd(Store usual, MvccStore store) {
            return new UnguardedWrites(usual);
        }
    };

    /** Repeated writes are executed again. */
    public static final Build NO_SESSIONS = new Build() {
        @Override
        public Store frontEnd(Store usual, MvccStore store) {
            return new WithoutSessions(usual);
        }
    };

    private PlantedMistakes() {}

    /** The second server refuses all deletions. */
    static Build memberWithoutDeletions() {
        return new Build() {
            private final List<MvccStore> stores = new ArrayList<>();

            @Override
            public StateMachine<KvResult> stateMachine(StateMachine<KvResult> usual, MvccStore store) {
                stores.add(store);
                return usual;
            }

            @Override
            public Store frontEnd(Store usual, MvccStore store) {
                return stores.indexOf(store) == 1 ? new WithoutDeletions(usual) : usual;
            }
        };
    }

    /** The hundredth read of the run gets what {@code treatment} makes of its answer. */
    static Build oneRead(UnaryOperator<CompletableFuture<RangeResponse>> treatment) {
        return new Build() {
            private int reads;

            @Override
            public Store frontEnd(Store usual, MvccStore store) {
                return new Delegate(usual) {
                    @Override
                    public CompletableFuture<RangeResponse> range(RangeRequest request) {
                        return ++reads == 100 ? treatment.apply(super.range(request)) : super.range(request);
                    }
                };
            }
        };
    }

    /** The second server does this before it applies commands. */
    static Build secondStore(BiConsumer<StateMachine<KvResult>, List<LogEntry>> before) {
        return new Build() {
            private int starts;

            @Override
            public StateMachine<KvResult> stateMachine(StateMachine<KvResult> usual, MvccStore store) {
                return ++starts != 2
                        ? usual
                        : new ChangedStateMachine(usual, commands -> before.accept(usual, commands));
            }
        };
    }

    private static final class WithoutDeletions extends Delegate {
        WithoutDeletions(Store usual) {
            super(usual);
        }

        @Override
        public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
            return CompletableFuture.failedFuture(new NotDoneException("refused"));
        }
    }

    /** Passes all requests on. A mistake overrides some of the methods. */
    private static class Delegate implements Store {
        private final Store usual;

        Delegate(Store usual) {
            this.usual = usual;
        }

        @Override
        public CompletableFuture<RangeResponse> range(RangeRequest request) {
            return usual.range(request);
        }

        @Override
        public CompletableFuture<PutResponse> put(PutRequest request) {
            return usual.put(request);
        }

        @Override
        public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
            return usual.deleteRange(request);
        }

        @Override
        public CompletableFuture<TxnResponse> txn(TxnRequest request) {
            return usual.txn(request);
        }

        @Override
        public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request) {
            return usual.timeToLive(request);
        }

        @Override
        public CompletableFuture<LeaseGrantResponse> grantLease(LeaseGrantRequest request) {
            return usual.grantLease(request);
        }

        @Override
        public CompletableFuture<LockResponse> lock(LockRequest request) {
            return usual.lock(request);
        }
    }

    /** Treats the writes of a session like any others. */
    private static final class WithoutSessions extends Delegate {
        WithoutSessions(Store usual) {
            super(usual);
        }

        @Override
        public CompletableFuture<Long> openSession() {
            return CompletableFuture.completedFuture(1L);
        }

        @Override
        public CompletableFuture<PutResponse> put(PutRequest request, SessionTicket ticket) {
            return put(request);
        }
    }

    /** Removes the comparisons from transactions. */
    private static final class UnguardedWrites extends Delegate {
        UnguardedWrites(Store usual) {
            super(usual);
        }

        @Override
        public CompletableFuture<TxnResponse> txn(TxnRequest request) {
            return super.txn(request.toBuilder().clearCompare().build());
        }
    }

    /** Answers reads from this server's own data, without checking that it is up to date. */
    private static final class LocalReads extends Delegate {
        private final MvccStore store;

        LocalReads(Store usual, MvccStore store) {
            super(usual);
            this.store = store;
        }

        @Override
        public CompletableFuture<RangeResponse> range(RangeRequest request) {
            try {
                return CompletableFuture.completedFuture(store.range(request));
            } catch (KvException refused) {
                return CompletableFuture.failedFuture(refused);
            }
        }
    }

    /** Answers a put as soon as it has been proposed. */
    private static final class EarlyAcknowledgement extends Delegate {
        EarlyAcknowledgement(Store usual) {
            super(usual);
        }

        @Override
        public CompletableFuture<PutResponse> put(PutRequest request) {
            var _ = super.put(request);
            return CompletableFuture.completedFuture(PutResponse.getDefaultInstance());
        }
    }

    /** Does something else before it applies commands. */
    private record ChangedStateMachine(StateMachine<KvResult> usual, Consumer<List<LogEntry>> before)
            implements StateMachine<KvResult> {

        @Override
        public List<KvResult> apply(List<LogEntry> commands) {
            before.accept(commands);
            return usual.apply(commands);
        }

        @Override
        public long appliedIndex() {
            return usual.appliedIndex();
        }

        @Override
        public long durableIndex() {
            return usual.durableIndex();
        }

        @Override
        public void persist() {
            usual.persist();
        }

        @Override
        public Snapshot snapshot() {
            return usual.snapshot();
        }

        @Override
        public SnapshotReceiver receive(SnapshotManifest manifest) {
            return usual.receive(manifest);
        }

        @Override
        public void install(long lastIncludedIndex) {
            usual.install(lastIncludedIndex);
        }
    }
}
