import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.Properties;
import java.util.concurrent.Executors;

/**
 * What the services on Java libraries share: registers that have snapshots, which those of the example lack, and a server for the
 * examples' http_client.py. An answer is an HTTP status, a blank and a text. The status is 200 if the command took effect, 409 if it
 * certainly did not, and otherwise 500.
 */
final class Registers {
    static final String DONE = "200 ";
    static final String NOT_LEADER = "409 not the leader";

    interface Service {
        String answer(String command) throws Exception;
    }

    private final Properties values = new Properties();

    synchronized String execute(String command) {
        String[] words = command.split(" ");
        String value = values.getProperty(words[1], "");
        if (words[0].equals("read")) {
            return DONE + value;
        } else if (words[0].equals("cas") && !value.equals(words[2])) {
            return "409 another value";
        }
        values.setProperty(words[1], words[words.length - 1]);
        return DONE;
    }

    /** Writes the file atomically and durably. */
    synchronized void save(File file) throws IOException {
        var unfinished = new File(file.getParentFile(), "unfinished");
        try (var out = new FileOutputStream(unfinished)) {
            values.store(out, null);
            out.getFD().sync();
        }
        Files.move(unfinished.toPath(), file.toPath(), StandardCopyOption.ATOMIC_MOVE);
        try (var directory = FileChannel.open(file.getParentFile().toPath())) {
            directory.force(true);
        }
    }

    synchronized void load(File file) throws IOException {
        try (var in = new FileInputStream(file)) {
            values.clear();
            values.load(in);
        }
    }

    /** A library's threads would keep the process alive after a failed start. */
    static void exitIfThisThreadFails() {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                System.err.println("cannot start: " + cause);
            }
            Runtime.getRuntime().halt(1);
        });
    }

    static void serve(String port, Service service) throws IOException {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        var server = HttpServer.create(new InetSocketAddress(Integer.parseInt(port)), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", exchange -> {
            try (exchange) {
                String[] answer = ask(service, new String(exchange.getRequestBody().readAllBytes(), UTF_8)).split(" ", 2);
                exchange.sendResponseHeaders(Integer.parseInt(answer[0]), 0);
                exchange.getResponseBody().write(answer[1].getBytes(UTF_8));
            }
        });
        server.start();
        System.out.println("serving");
    }

    private static String ask(Service service, String command) {
        try {
            return service.answer(command);
        } catch (Exception failure) {
            return "500 " + failure;
        }
    }
}
