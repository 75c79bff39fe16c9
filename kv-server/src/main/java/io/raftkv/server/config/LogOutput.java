package io.raftkv.server.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Configures the log: one line for each event, on standard error. */
public final class LogOutput {
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0} - %msg%keyspace%n";

    /**
     * gRPC logs several lines with a stack trace for each misbehaving client. This field keeps the logger alive,
     * because {@code java.util.logging} discards the level of an unreferenced logger.
     */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    private static final int BUFFER_BYTES = 1 << 20;
    private static final Duration MAX_DRAIN = Duration.ofSeconds(2);

    private static volatile @Nullable NonBlockingOutput buffered;

    private LogOutput() {}

    /** From now on, no thread waits for the reader of standard error. The process must call {@link #drain} before it ends. */
    public static void stopBlocking() {
        var output = NonBlockingOutput.start(
                System.err,
                BUFFER_BYTES,
                lines -> Instant.now().truncatedTo(ChronoUnit.MILLIS)
                        + " WARN  LogOutput - dropped log lines, because standard error was not read in time; check the program that collects the log lines="
                        + lines + "\n");
        buffered = output;
        System.setErr(new PrintStream(output, /* autoFlush= */ true, System.err.charset()));
    }

    /** Writes the last lines. Gives up after two seconds, so that a hanging reader cannot prevent a restart. */
    public static void drain() {
        var output = buffered;
        try {
            if (output != null) {
                output.drain(MAX_DRAIN);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Registers the counter of dropped lines. */
    public static void register(MeterRegistry registry) {
        var output = buffered;
        if (output != null) {
            FunctionCounter.builder("raftkv.log.dropped.lines", output, NonBlockingOutput::droppedLines)
                    .description("Log lines that were dropped because standard error was not read in time")
                    .register(registry);
        }
    }

    /**
     * Sets the server's format and destination, unless the command line names a file for Logback. A main class must call
     * this before anything is logged. It is code because parsing a file of XML would slow down each start.
     */
    public static void useServerConfiguration() {
        if (System.getProperty("logback.configurationFile") != null
                || !(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return;
        }
        context.reset();
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setContext(context);
        encoder.setLayout(layout(context));
        encoder.start();
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        var root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        root.setLevel(Level.WARN);
        context.getLogger("io.raftkv").setLevel(Level.INFO);
    }

    /** The format of a line, ready for use. */
    public static PatternLayout layout(LoggerContext context) {
        var layout = new PatternLayout();
        layout.setContext(context);
        layout.getInstanceConverterMap().put("keyspace", KeyspaceInLog::new);
        layout.setPattern(PATTERN);
        layout.start();
        return layout;
    }

    /** Applies {@code --log-level}. Warnings of libraries are logged at every level. */
    public static void configure(LogLevel level) {
        GRPC.setLevel(java.util.logging.Level.SEVERE);
        if (LoggerFactory.getLogger("io.raftkv") instanceof ch.qos.logback.classic.Logger logger) {
            logger.setLevel(Level.valueOf(level.name()));
        }
    }
}
