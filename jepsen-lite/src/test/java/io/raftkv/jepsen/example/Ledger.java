package io.raftkv.jepsen.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.node.OnDiskState;
import io.raftkv.raft.node.Queryable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** The first release of a ledger in SQLite. Its one command is "pay ID AMOUNT", and a question is the id of a payment. */
public class Ledger implements OnDiskState<ByteBuffer>, Queryable<ByteBuffer> {
    private Path file;
    private Connection db;

    @Override
    public void open(Path directory) throws SQLException {
        file = directory.resolve("ledger.db");
        db = DriverManager.getConnection("jdbc:sqlite:" + file + "?synchronous=OFF&journal_mode=MEMORY");
        sql("CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, amount INTEGER)");
    }

    @Override
    public ByteBuffer apply(ByteBuffer command) {
        return pay(words(command), 100);
    }

    ByteBuffer pay(String[] words, int limit) {
        boolean isBooked = String.join(" ", words).matches("pay \\w+ \\d{1,9}")
                && Integer.parseInt(words[2]) <= limit
                && sql("INSERT OR IGNORE INTO payments (id, amount) VALUES (?, ?)", words[1], words[2]) == 1;
        return UTF_8.encode(isBooked ? "booked" : "refused");
    }

    @Override
    public ByteBuffer query(ByteBuffer id) {
        return UTF_8.encode(Long.toString(sql("SELECT total(amount) FROM payments WHERE id = ?", words(id)[0])));
    }

    /** What the replicas compare. */
    @Override
    public void save(DataOutput out) throws IOException {
        out.writeLong(sql("SELECT total(rowid * amount) FROM payments"));
    }

    @Override
    public void load(DataInput in) throws IOException {
        in.readLong();
    }

    @Override
    public void checkpoint(Path directory) throws IOException {
        Files.copy(file, Files.createDirectory(directory).resolve(file.getFileName()));
    }

    @Override
    public void close() throws SQLException {
        db.close();
    }

    static String[] words(ByteBuffer bytes) {
        return UTF_8.decode(bytes).toString().split(" ", -1);
    }

    /** Returns the selected number, or how many rows were changed. */
    long sql(String text, Object... values) {
        try (var statement = db.prepareStatement(text)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return statement.execute() ? statement.getResultSet().getLong(1) : statement.getUpdateCount();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
