package io.raftkv.server.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkv.common.FreePorts;
import io.raftkv.server.config.LogOutput;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** {@link LogTail} looks for a new leader in the log, so its text must not change alone. */
class LeadershipLogTest {

    @TempDir
    Path directory;

    @Test
    void theLineOfANewLeaderIsTheOneThatIsLookedFor() throws Exception {
        var ports = FreePorts.pick(2);
        var member = new LocalMember("n1", ports.get(0), ports.get(1));

        try (var log = new Lines();
                var cluster = InProcessCluster.start(List.of(member), directory)) {
            assertThat(cluster).isNotNull();
            await().untilAsserted(() -> assertThat(log.lines)
                    .anySatisfy(line -> assertThat(line).contains("now LEADER").matches(LogTail::isImportant))
                    .anySatisfy(line -> assertThat(line)
                            .contains("server started")
                            .matches(ordinary -> !LogTail.isImportant(ordinary))));
        }
    }

    /** What the server logs at the level info, in the layout of the server. */
    private static final class Lines extends AppenderBase<ILoggingEvent> implements AutoCloseable {

        private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftkv");
        private final Level levelBefore = logger.getLevel();
        private final PatternLayout layout = LogOutput.layout(logger.getLoggerContext());
        private final List<String> lines = new CopyOnWriteArrayList<>();

        Lines() {
            start();
            logger.setLevel(Level.INFO);
            logger.setAdditive(false);
            logger.addAppender(this);
        }

        @Override
        protected void append(ILoggingEvent event) {
            lines.add(layout.doLayout(event).strip());
        }

        @Override
        public void close() {
            logger.detachAppender(this);
            logger.setAdditive(true);
            logger.setLevel(levelBefore);
        }
    }
}
