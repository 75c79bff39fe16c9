package io.raftkv.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** What a class logs from now on. */
public final class LoggedLines implements AutoCloseable {
    private final Logger logger;
    private final Level formerLevel;
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

    public LoggedLines(Class<?> source) {
        this(source.getName());
    }

    private LoggedLines(String name) {
        logger = (Logger) LoggerFactory.getLogger(name);
        formerLevel = logger.getLevel();
        appender.start();
        logger.addAppender(appender);
    }

    /** Also records the lines of this level, which the tests may have switched off. */
    public LoggedLines(Class<?> source, Level level) {
        this(source.getName(), level);
    }

    /** The same for a logger that is not named after a public class. */
    public LoggedLines(String name, Level level) {
        this(name);
        logger.setLevel(level);
    }

    /** The lines so far, without time and level. */
    public List<String> lines() {
        return List.copyOf(appender.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        logger.setLevel(formerLevel);
    }
}
