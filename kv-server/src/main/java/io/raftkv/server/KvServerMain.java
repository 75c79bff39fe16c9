package io.raftkv.server;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.config.LogOutput;
import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.MemberRemovedException;
import io.raftkv.server.members.PeerClient;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a server as a process, and stops it cleanly on SIGTERM or Ctrl-C. Exit status: 0 stopped on request, 1 failed
 * while running, 2 refused to start, 4 removed from the cluster. The JVM itself exits with 3 when it runs out of
 * memory.
 */
public final class KvServerMain {

    static {
        LogOutput.useServerConfiguration();
    }

    private static final Logger LOG = LoggerFactory.getLogger(KvServerMain.class);

    private static final int STOPPED = 0;
    private static final int FAILED = 1;
    private static final int REFUSED = 2;
    private static final int REMOVED = 4;

    /** No acknowledged write depends on a clean stop, so a stop that hangs is cut short. */
    private static final int MAX_STOP_SECONDS = 10;

    private final Systemd systemd = Systemd.of(System.getenv());
    private volatile @Nullable KvServer server;
    private volatile int exitCode = STOPPED;

    private KvServerMain() {}

    /** Runs one server until it is stopped. */
    public static void main(String[] arguments) {
        PeerClient.prepareProcess();
        new KvServerMain().run(List.of(arguments));
    }

    private void run(List<String> arguments) {
        try {
            var config = ServerCommand.parse(
                    arguments, System.getenv(), new PrintWriter(System.out, true, StandardCharsets.UTF_8));
            if (config.isPresent()) {
                LogOutput.configure(config.get().logLevel());
                Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "stop"));
                LogOutput.stopBlocking();
                start(config.get());
            }
        } catch (StartRefusedException refused) {
            System.err.println("kv-server: " + refused.line());
            exit(REFUSED);
        } catch (MemberRemovedException removed) {
            System.err.println("kv-server: " + removed.getMessage());
            exit(REMOVED);
        } catch (RuntimeException | Error fault) {
            LOG.error("server could not start because of an internal error", fault);
            exit(FAILED);
        }
    }

    /** Returns when the server is running. Its threads keep the process alive. */
    private void start(ServerConfig config) {
        systemd.starting();
        var started = KvServer.start(config);
        server = started;
        systemd.serve(started::ping);
        var _ = started.failure().exceptionally(failure -> {
            // The cause may have been logged before the line that says that the server has started, or not at all.
            LOG.error(
                    "server stops because it has failed cause={}",
                    RaftNode.causeOf(failure).getMessage());
            // On another thread, because closing the server waits for the thread that failed.
            new Thread(() -> exit(FAILED), "exit").start();
            return null;
        });
        started.removal().thenRun(() -> {
            LOG.warn(
                    "this member was removed from the cluster, stopping member={} cluster={}",
                    started.identity().hexMemberId(),
                    started.identity().hexClusterId());
            new Thread(() -> exit(REMOVED), "exit").start();
        });
    }

    private void exit(int code) {
        exitCode = code;
        System.exit(code);
    }

    /**
     * The shutdown hook. It halts the process itself, because after a signal the JVM would otherwise exit with the
     * signal's code.
     */
    private void stop() {
        var running = server;
        if (running != null) {
            LOG.info("stopping");
            systemd.stopping();
            var closed = new CountDownLatch(1);
            var closing = new Thread(
                    () -> {
                        running.close();
                        closed.countDown();
                    },
                    "close");
            closing.setDaemon(true);
            closing.start();
            LOG.info(await(closed) ? "stopped" : "stopped before all parts were closed, because that took too long");
        }
        LogOutput.drain();
        Runtime.getRuntime().halt(exitCode);
    }

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(MAX_STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            return false;
        }
    }
}
