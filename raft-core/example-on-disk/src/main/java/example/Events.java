package example;

import io.raftkv.raft.node.OnDiskState;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.service.Leadership;
import io.raftkv.raft.service.RaftClient;
import io.raftkv.raft.service.RaftServer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Numbered events in RocksDB. A command is an event to append; an empty question asks for the last number. */
public final class Events implements OnDiskState<ByteBuffer>, Queryable<ByteBuffer> {
    private static final long CLUSTER = Long.getLong("cluster", 1);
    private static final String[] FIRST = {address(1), address(2), address(3)};
    private RocksDB db;
    private long last;

    @Override
    public void open(Path directory) throws RocksDBException {
        db = RocksDB.open(directory.toString());
        try (var events = db.newIterator()) {
            events.seekToLast();
            events.status();
            last = events.isValid() ? ByteBuffer.wrap(events.key()).getLong() : 0;
        }
    }

    @Override
    public ByteBuffer apply(ByteBuffer command) {
        byte[] event = new byte[command.remaining()];
        command.get(event);
        try (var options = new WriteOptions().setDisableWAL(true)) { // Raft's log is enough
            db.put(options, bytes(++last).array(), event);
            return bytes(last);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e); // the disk has failed, so this server stops
        }
    }

    @Override
    public ByteBuffer query(ByteBuffer number) {
        try {
            byte[] answer = number.hasRemaining() ? db.get(bytes(number.getLong()).array()) : bytes(last).array();
            return ByteBuffer.wrap(answer == null ? new byte[0] : answer);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e); // fails only this query
        }
    }

    @Override
    public void checkpoint(Path directory) throws RocksDBException {
        try (var checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(directory.toString()); // flushes, and links the tables
        }
    }

    @Override
    public void close() {
        db.close();
    }

    /** The leader's job: appends its token every second. These never decrease, whatever happens to leaders. */
    static void tick(Leadership leader) throws InterruptedException {
        for (; ; leader.sleep(Duration.ofSeconds(1))) {
            leader.propose(bytes(leader.fencingToken()));
        }
    }

    static ByteBuffer bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    private static String address(long id) {
        return "127.0.0.1:" + (Integer.getInteger("ports", 7400) + id);
    }

    private static RaftServer.Builder server(long id) {
        return RaftServer.builder(CLUSTER, id, address(id), Path.of("data", "events-" + CLUSTER + "-" + id))
                .serveClients()
                .join(FIRST)
                .whileLeader(Events::tick);
    }

    private static void append(long count) {
        try (var client = new RaftClient(CLUSTER, FIRST)) {
            byte[] event = new byte[64 << 10];
            for (long i = 0; i < count; i++) {
                new Random(i).nextBytes(event);
                System.out.println(client.propose(ByteBuffer.wrap(event)).join().getLong()); // exactly once
            }
        }
    }

    private static void status() {
        try (var client = new RaftClient(CLUSTER, FIRST)) {
            var voters = client.members().join().voters();
            System.out.println("voters " + voters + ", leader " + client.status().join().leader());
        }
    }

    public static void main(String[] args) {
        switch (args[0]) {
            case "init" -> server(Long.parseLong(args[1])).init(new Events()); // once, for one server
            case "start" -> server(Long.parseLong(args[1])).start(new Events());
            case "status" -> status();
            default -> append(Long.parseLong(args[1]));
        }
    }
}
