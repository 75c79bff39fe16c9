package io.raftkv.server.config;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/** Ends a log line with the keyspace whose loop has written it. Cheaper than an MDC, which would be set for each turn of a loop. */
public final class KeyspaceInLog extends ClassicConverter {
    private static final ThreadLocal<String> CURRENT = ThreadLocal.withInitial(() -> "");

    KeyspaceInLog() {}

    /** Sets the keyspace of this thread, which may be empty. Returns the former one. */
    public static String enter(String keyspace) {
        String former = CURRENT.get();
        CURRENT.set(keyspace);
        return former;
    }

    @Override
    public String convert(ILoggingEvent event) {
        String keyspace = CURRENT.get();
        return keyspace.isEmpty() || event.getFormattedMessage().contains(" keyspace=") ? "" : " keyspace=" + keyspace;
    }
}
