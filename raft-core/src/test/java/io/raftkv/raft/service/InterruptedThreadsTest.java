package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Sum;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The application's code leaves an interrupt on each thread that calls it. */
class InterruptedThreadsTest extends LoopbackServers {
    private final Thread own = Thread.currentThread();

    /** The calls that have found the interrupt of an earlier one. */
    private final Queue<String> disturbed = new ConcurrentLinkedQueue<>();

    private void interrupt(String call) {
        if (Thread.currentThread().isInterrupted()) {
            disturbed.add(call);
        }
        if (!Thread.currentThread().equals(own)) {
            Thread.currentThread().interrupt();
        }
    }

    /** Large enough that its files are written while it is saved, and read while it is loaded. */
    private final class InMemory implements State<ByteBuffer>, Queryable<ByteBuffer> {
        private final Sum sum = new Sum();
        private final byte[] padding = new byte[3 << 20];

        @Override
        public ByteBuffer apply(ByteBuffer command) {
            interrupt("apply");
            return sum.apply(command);
        }

        @Override
        public ByteBuffer query(ByteBuffer question) {
            interrupt("query");
            return sum.query(question);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            interrupt("save");
            out.write(padding);
            sum.save(out);
        }

        @Override
        public void load(DataInput in) throws IOException {
            interrupt("load");
            in.readFully(padding);
            sum.load(in);
        }
    }

    private final class OnDisk extends FileSum {
        @Override
        public void open(Path directory) throws IOException {
            super.open(directory);
            interrupt("open");
        }

        @Override
        public ByteBuffer apply(ByteBuffer command) {
            interrupt("apply");
            return super.apply(command);
        }

        @Override
        public void checkpoint(Path target) throws IOException {
            super.checkpoint(target);
            interrupt("checkpoint");
        }
    }

    @Test
    void stateInMemoryDisturbsNeitherTheServerNorItsOwnNextCall() {
        useEveryMethodOf(InMemory::new);
    }

    @Test
    void stateOnDiskDisturbsNeitherTheServerNorItsOwnNextCall() {
        useEveryMethodOf(OnDisk::new);
    }

    private void useEveryMethodOf(Supplier<State<ByteBuffer>> states) {
        create(1, states);
        RaftServer first = servers.get(1L);
        twenty(() -> first.propose(bytes(1))).forEach(CompletableFuture::join);
        twenty(() -> first.query(ByteBuffer.allocate(0))).forEach(CompletableFuture::join);
        first.node().makeDurable().join();
        first.backup(directory.resolve("backup")).join();

        assertThat(valueAt(restart(2, states.get()))).isEqualTo(20);
        assertThat(first.node().failure().toCompletableFuture()).isNotDone();
        assertThat(disturbed).isEmpty();
    }

    private static <T> List<T> twenty(Supplier<T> request) {
        return IntStream.range(0, 20).mapToObj(i -> request.get()).toList();
    }

    @Test
    void listenerGetsItsNextEventWithoutItsInterruptAndItsThreadSleeps() {
        builder(CLUSTER, 1).init(new Sum());
        var leading = new CompletableFuture<Thread>();
        var listener = new RaftListener() {
            @Override
            public void statusChanged(RaftStatus status) {
                interrupt("statusChanged");
            }

            @Override
            public void becameLeader(long fencingToken) {
                interrupt("becameLeader");
                leading.complete(Thread.currentThread());
            }
        };
        restart(1, new Sum(), builder -> builder.listener(listener));

        awaitSleep(leading.join());
        assertThat(disturbed).isEmpty();
    }

    @Test
    void applierSleepsAgainAfterAnInterruptThatCameTooLateForAQuery() {
        create(1, Sum::new);
        Thread applier = servers.get(1L).node().query(Thread::currentThread).join();
        awaitSleep(applier);

        applier.interrupt();

        awaitSleep(applier);
        assertThat(servers.get(1L).propose(bytes(1)).join()).isEqualTo(bytes(1));
    }

    private static void awaitSleep(Thread thread) {
        await().until(() -> !thread.isInterrupted() && thread.getState() == Thread.State.WAITING);
    }
}
