package io.raftkv.server.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchCancelRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchProgressRequest;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.server.ManualEnvironment;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.ApplyBatch;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A store in memory and its watches. The loop of the watches runs only when the test calls it. */
final class WatchedStore {
    static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);
    static final int MAX_FRAGMENT_BYTES = 1_000;
    static final int MAX_WATCHES = 200;
    static final int MAX_WATCHES_PER_CONNECTION = 150;

    /** The operation of a write. */
    @FunctionalInterface
    interface Write {
        void to(ApplyBatch batch) throws KvException;
    }

    private final MemoryStore contents;
    private final MvccStore store;
    private final long memoryBytes;
    /** Completed by a test when the store counts as current. */
    final CompletableFuture<Void> linearizableRead = new CompletableFuture<>();

    private final Watches watches;
    private final ManualEnvironment environment = new ManualEnvironment();
    private long applied;

    WatchedStore() {
        this(64 << 20);
    }

    WatchedStore(long memoryBytes) {
        this(memoryBytes, new MemoryStore());
    }

    private WatchedStore(long memoryBytes, MemoryStore contents) {
        this.contents = contents;
        this.store = new MvccStore(contents);
        this.applied = store.state().appliedIndex();
        this.memoryBytes = memoryBytes;
        this.watches = new Watches(
                environment,
                store,
                memoryBytes / 2,
                new Watches.Settings(
                        PROGRESS_INTERVAL,
                        MAX_FRAGMENT_BYTES,
                        new Watches.Limits(
                                MAX_WATCHES, MAX_WATCHES_PER_CONNECTION, memoryBytes / 4, WatchMemory.unlimited())),
                revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
                () -> linearizableRead);
    }

    /** The same store after a restart. It has no clients, and only the history that it has stored. */
    WatchedStore restarted() {
        return new WatchedStore(memoryBytes, contents);
    }

    MvccStore store() {
        return store;
    }

    long revision() {
        return store.state().revision();
    }

    /** Applies writes as one batch, without serving the watches. */
    void apply(Write write) {
        applied++;
        try (var batch = store.newBatch()) {
            write.to(batch);
            batch.commit(applied);
        } catch (KvException e) {
            throw new IllegalStateException(e);
        }
    }

    void put(String key, String value) {
        apply(batch -> batch.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build()));
    }

    void delete(String key) {
        apply(batch -> batch.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .build()));
    }

    void compact(long revision) {
        apply(batch -> batch.compact(
                CompactionRequest.newBuilder().setRevision(revision).build()));
    }

    void serve() {
        environment.run();
    }

    void serveOneTurn() {
        environment.runOnce();
    }

    void letPass(Duration time) {
        environment.letPass(time);
    }

    /** Applies requests about users and roles as one batch, without serving the watches. */
    void apply(List<InternalRequest.Builder> requests) {
        var entries = new ArrayList<LogEntry>();
        for (var request : requests) {
            var payload = Caller.MEMBER.sign(request.build()).toByteString().asReadOnlyByteBuffer();
            entries.add(new LogEntry(++applied, 1, EntryType.COMMAND, 0, 0, payload));
        }
        new KvStateMachine(store, new Random(1)).apply(entries);
    }

    Client connect() {
        return connect(Caller.MEMBER);
    }

    Client connect(Caller caller) {
        return new Client(caller);
    }

    /** A client, which accepts all responses until it {@linkplain #readOnly reads slowly}. */
    final class Client implements Subscriber {
        private final WatchStream stream;
        private final List<WatchResponse> responses = new ArrayList<>();
        private boolean isReady = true;
        private boolean hasMemory = true;
        private int takesOnly = Integer.MAX_VALUE;
        private int requestsDone;
        private boolean hasEnded;
        private Runnable whenRequestIsDone = () -> {};

        Client(Caller caller) {
            this.stream = watches.open(this, caller, this);
        }

        /** Creates a watch and returns the response to that, without earlier responses. */
        WatchResponse watch(String key, UnaryOperator<WatchCreateRequest.Builder> options) {
            create(key, options);
            serve();
            return responses.stream()
                    .filter(WatchResponse::getCreated)
                    .reduce((earlier, later) -> later)
                    .orElseThrow();
        }

        void create(String key, UnaryOperator<WatchCreateRequest.Builder> options) {
            var request = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
            stream.take(WatchRequest.newBuilder()
                    .setCreateRequest(options.apply(request))
                    .build());
        }

        void cancel(long id) {
            stream.take(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                    .build());
            serve();
        }

        void askForProgress() {
            stream.take(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
            serve();
        }

        /** Sets an action that runs while the watches are served, immediately after the next request. */
        void whenRequestIsDone(Runnable then) {
            whenRequestIsDone = then;
        }

        /** Accepts this many more responses and then none, until it {@linkplain #readOn() continues to read}. */
        void readOnly(int more) {
            takesOnly = more;
            isReady = more > 0;
        }

        /** Finds no memory for events until it {@linkplain #readOn() continues to read}. */
        void lackMemory() {
            hasMemory = false;
        }

        @Override
        public boolean reserve(long bytes) {
            return hasMemory;
        }

        void readOn() {
            hasMemory = true;
            takesOnly = Integer.MAX_VALUE;
            isReady = true;
            stream.ready();
            serve();
        }

        void leave() {
            stream.close();
            serve();
        }

        /** The responses that have arrived since the last call. */
        List<WatchResponse> received() {
            var received = List.copyOf(responses);
            responses.clear();
            return received;
        }

        /** The events that have arrived, as {@code revision key=value} or {@code revision -key}. */
        List<String> events() {
            return received().stream()
                    .flatMap(response -> response.getEventsList().stream())
                    .map(Events::print)
                    .toList();
        }

        int requestsDone() {
            return requestsDone;
        }

        boolean hasEnded() {
            return hasEnded;
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public void send(ByteString response) {
            try {
                responses.add(WatchResponse.parseFrom(response));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
            takesOnly--;
            isReady = takesOnly > 0;
        }

        @Override
        public void requestDone() {
            requestsDone++;
            var then = whenRequestIsDone;
            whenRequestIsDone = () -> {};
            then.run();
        }

        @Override
        public void end() {
            hasEnded = true;
        }

        @Override
        public void fail() {
            throw new IllegalStateException("the watches failed");
        }
    }
}
