package io.raftkv.client.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The result of running {@code kvctl} in this JVM, for tests that need a real server. */
public record KvctlRun(int code, List<String> out, String err) {

    public static KvctlRun of(List<String> words) {
        return of(words, () -> {});
    }

    /** @param atFirstOutput runs on the command's thread, so it interrupts the command at a known point */
    public static KvctlRun of(List<String> words, Runnable atFirstOutput) {
        var out = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (size() == 0) {
                    atFirstOutput.run();
                }
                super.write(bytes, offset, length);
            }
        };
        var err = new ByteArrayOutputStream();
        int code = Kvctl.run(
                words.toArray(String[]::new),
                InputStream.nullInputStream(),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8));
        return new KvctlRun(code, out.toString(UTF_8).lines().toList(), err.toString(UTF_8));
    }

    /** The command as a process of its own, for tests of signals and of real output. */
    public static ProcessBuilder process(String... words) {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Kvctl.class.getName(),
                "--command-timeout=5m"));
        command.addAll(List.of(words));
        return new ProcessBuilder(command);
    }
}
