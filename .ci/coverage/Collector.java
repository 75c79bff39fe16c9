import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.core.data.ExecutionDataWriter;
import org.jacoco.core.runtime.RemoteControlReader;
import org.jacoco.core.runtime.RemoteControlWriter;

/**
 * Runs a command, and records which code it and the JVMs that it starts have executed. Arguments: JaCoCo's agent, the file
 * to write, and the command. The agents are asked twice a second, because a server that is killed cannot write a file.
 */
public final class Collector {

    private static final ExecutionDataStore EXECUTED = new ExecutionDataStore();

    public static void main(String[] args) throws IOException, InterruptedException {
        var agents = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(() -> accept(agents));
        var command = new ProcessBuilder(List.of(args).subList(2, args.length)).inheritIO();
        command.environment() // the tester passes this variable on to its servers, unlike JAVA_TOOL_OPTIONS
                .put(
                        "_JAVA_OPTIONS",
                        "-javaagent:%s=output=tcpclient,address=127.0.0.1,port=%d,includes=io.raftkv.*,excludes=*.proto.*:*.jepsen.*"
                                .formatted(args[0], agents.getLocalPort()));
        int status = command.start().waitFor();
        try (var file = Files.newOutputStream(Path.of(args[1]))) {
            synchronized (EXECUTED) {
                EXECUTED.accept(new ExecutionDataWriter(file));
            }
        }
        System.exit(status);
    }

    private static void accept(ServerSocket agents) {
        try {
            while (true) {
                Socket agent = agents.accept();
                Thread.ofPlatform().daemon().start(() -> keepAsking(agent));
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot accept an agent", e);
        }
    }

    private static void keepAsking(Socket agent) {
        try (agent) {
            var writer = new RemoteControlWriter(agent.getOutputStream());
            var reader = new RemoteControlReader(new BufferedInputStream(agent.getInputStream()));
            reader.setSessionInfoVisitor(session -> {});
            reader.setExecutionDataVisitor(Collector::add);
            do {
                Thread.sleep(500);
                writer.visitDumpCommand(true, true);
            } while (reader.read());
        } catch (IOException | InterruptedException ended) {
            // The JVM is gone, and what it has reported counts.
        }
    }

    private static void add(ExecutionData data) {
        synchronized (EXECUTED) {
            EXECUTED.put(data);
        }
    }
}
