package io.raftkv.jepsen.sequence.library;

import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.library.CommandOrder.check;
import static java.util.Objects.requireNonNull;

import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.OnDiskState;
import io.raftkv.raft.node.Queryable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The replicated state: the ids of the applied commands. It reports each one to the model. */
class ListState implements InMemoryStateMachine.State<ByteBuffer>, Queryable<ByteBuffer> {

    final List<Integer> ids = new ArrayList<>();

    /** Runs once, before the next command. */
    final AtomicReference<Runnable> fault = new AtomicReference<>(() -> {});

    /** Runs before each query of {@link Limits#slowQuery}. */
    volatile Runnable beforeQuery = () -> {};

    /** Makes this state save other bytes than its peers. */
    volatile boolean differs;

    /** How many bytes each copy of the state has beside its list. Set before the start. */
    int paddingBytes;

    private final String server;
    private final CommandOrder model;

    ListState(String server, CommandOrder model) {
        this.server = server;
        this.model = model;
    }

    @Override
    public ByteBuffer apply(ByteBuffer command) {
        fault.getAndSet(() -> {}).run();
        ByteBuffer result = answer(command);
        add(result.getInt(0));
        return result;
    }

    private void add(int id) {
        check(() -> model.applied(server, ids.size(), id));
        ids.add(id);
    }

    @Override
    public ByteBuffer query(ByteBuffer question) {
        if (question.remaining() == Limits.SLOW_QUESTION_BYTES) {
            beforeQuery.run();
        }
        return answer(question);
    }

    private ByteBuffer answer(ByteBuffer question) {
        return CommandOrder.message(question.getInt(), ids.size(), question.getInt());
    }

    @Override
    public void save(DataOutput out) throws IOException {
        out.writeBoolean(differs);
        int padding = partOnDisk().isPresent() ? 0 : paddingBytes;
        out.writeInt(padding);
        out.write(new byte[padding]);
        out.writeInt(ids.size());
        for (int id : ids) {
            out.writeInt(id);
        }
    }

    @Override
    public void load(DataInput in) throws IOException {
        in.readBoolean();
        in.readFully(new byte[in.readInt()]);
        ids.clear();
        for (int left = in.readInt(); left > 0; left--) {
            add(in.readInt());
        }
    }

    /** Also keeps the list in files, like a database: full ones are linked into checkpoints, and the last is changed. */
    static final class OnDisk extends ListState implements OnDiskState<ByteBuffer> {

        private static final int IDS_PER_FILE = 200;

        private @Nullable Path live;

        OnDisk(String server, CommandOrder model) {
            super(server, model);
        }

        @Override
        public void open(Path directory) throws IOException {
            check(() -> requireEqual("the directory that is still open when a state opens " + directory, live, null));
            live = directory;
            Files.write(directory.resolve("padding"), new byte[paddingBytes]);
        }

        @Override
        public void checkpoint(Path directory) throws IOException {
            Path data = requireNonNull(live).resolve("../../..").normalize();
            check(() -> require(
                    data.toFile().getUsableSpace() > paddingBytes, "a checkpoint has overfilled the disk of " + data));
            Files.write(Files.createDirectories(directory).resolve("padding"), new byte[paddingBytes]);
            for (int first = 0; first <= ids.size(); first += IDS_PER_FILE) {
                Path own = file(requireNonNull(live), first);
                if (!Files.exists(own) || !Files.readString(own).equals(content(first))) {
                    Files.writeString(own, content(first));
                }
                if (first + IDS_PER_FILE <= ids.size()) {
                    Files.createLink(file(directory, first), own);
                } else {
                    Files.copy(own, file(directory, first));
                }
            }
        }

        @Override
        public void load(DataInput in) throws IOException {
            super.load(in);
            for (int first = 0; first <= ids.size(); first += IDS_PER_FILE) {
                Path own = file(requireNonNull(live), first);
                requireEqual("the file " + own + " from a checkpoint", Files.readString(own), content(first));
            }
        }

        private static Path file(Path directory, int first) throws IOException {
            return Files.createDirectories(directory.resolve("ids")).resolve("from-" + first);
        }

        private String content(int first) {
            return ids.subList(first, Math.min(first + IDS_PER_FILE, ids.size()))
                    .toString();
        }

        @Override
        public void close() {
            live = null;
        }
    }
}
