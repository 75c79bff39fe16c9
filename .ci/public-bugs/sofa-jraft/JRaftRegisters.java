import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Registers on SOFAJRaft. Reads go through the log. Arguments: own address, directory, HTTP port, and the addresses of all servers. */
public final class JRaftRegisters extends StateMachineAdapter {
    private static final String FILE = "registers";

    private static final class Answer extends CompletableFuture<String> implements Closure {
        @Override
        public void run(Status status) {
            complete(status.isOk() ? Registers.DONE : "500 " + status);
        }
    }

    private final Registers registers = new Registers();

    @Override
    public void onApply(Iterator entries) {
        for (; entries.hasNext(); entries.next()) {
            String result = registers.execute(UTF_8.decode(entries.getData().duplicate()).toString());
            if (entries.done() instanceof Answer answer) {
                answer.complete(result);
            }
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try {
            registers.save(new File(writer.getPath(), FILE));
            done.run(writer.addFile(FILE) ? Status.OK() : new Status(RaftError.EIO, "the file was not added"));
        } catch (IOException failure) {
            done.run(new Status(RaftError.EIO, "%s", failure));
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            registers.load(new File(reader.getPath(), FILE));
            return true;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static String answer(Node node, String command) throws Exception {
        var answer = new Answer();
        if (command.equals("snapshot")) {
            node.snapshot(answer);
        } else if (!node.isLeader()) {
            return Registers.NOT_LEADER;
        } else if (command.equals("leader")) {
            return Registers.DONE;
        } else if (command.startsWith("transfer ")) {
            answer.run(node.transferLeadershipTo(JRaftUtils.getPeerId(command.split(" ")[1])));
        } else {
            node.apply(new Task(ByteBuffer.wrap(command.getBytes(UTF_8)), answer));
        }
        return answer.get(5, TimeUnit.SECONDS);
    }

    public static void main(String[] arguments) throws IOException {
        Registers.exitIfThisThreadFails();
        var options = new NodeOptions();
        options.setFsm(new JRaftRegisters());
        options.setLogUri(arguments[1] + "/log");
        options.setRaftMetaUri(arguments[1] + "/meta");
        options.setSnapshotUri(arguments[1] + "/snapshot");
        options.setSnapshotIntervalSecs(3);
        options.setInitialConf(JRaftUtils.getConfiguration(arguments[3]));
        options.getRaftOptions().setSyncMeta(true);
        Node node = new RaftGroupService("registers", JRaftUtils.getPeerId(arguments[0]), options).start();
        Registers.serve(arguments[2], command -> answer(node, command));
    }
}
