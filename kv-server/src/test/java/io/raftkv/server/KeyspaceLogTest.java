package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkv.server.config.LogOutput;
import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class KeyspaceLogTest {

    @Test
    void replicaNamesItsKeyspaceEvenBeforeItsLoopsRun(@TempDir Path directory) {
        var logger = (Logger) LoggerFactory.getLogger("io.raftkv.raft.node.AnnouncedMembers");
        var layout = LogOutput.layout(logger.getLoggerContext());
        var lines = new CopyOnWriteArrayList<String>();
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(layout.doLayout(event).strip()); // at once, because the keyspace belongs to the thread
            }
        };
        appender.start();
        Level former = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        try (var cluster = new TestServers(directory, 1)) {
            cluster.start(1);
            cluster.kvctl(1, "keyspace add logged --replicas=1").ok();
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(former);
        }

        assertThat(lines).anyMatch(line -> line.contains("from voters [] to") && line.endsWith(" keyspace=logged"));
    }
}
