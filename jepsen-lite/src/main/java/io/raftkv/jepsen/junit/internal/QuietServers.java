package io.raftkv.jepsen.junit.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.spi.ContextAwareBase;

/**
 * Silences the servers under test in a project without a configuration for Logback. They fail all the time, and say so;
 * what matters is in the result. Logback finds this class by its service file.
 */
@ConfiguratorRank(ConfiguratorRank.NOMINAL)
public final class QuietServers extends ContextAwareBase implements Configurator {

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        // Logback calls this class before it looks for the project's files.
        return configure(context, new DefaultJoranConfigurator());
    }

    static ExecutionStatus configure(LoggerContext context, Configurator files) {
        files.setContext(context);
        if (files.configure(context) == ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY) {
            return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
        }
        context.getLogger("io.raftkv").setLevel(Level.OFF);
        context.getLogger("io.raftkv.jepsen.junit.SystemTest").setLevel(Level.INFO); // its progress
        return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
}
