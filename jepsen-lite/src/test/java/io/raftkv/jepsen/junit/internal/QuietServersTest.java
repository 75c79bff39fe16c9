package io.raftkv.jepsen.junit.internal;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import io.raftkv.jepsen.junit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class QuietServersTest {

    @Test
    void projectWithoutAConfigurationSeesItsOwnLogButNotThatOfTheServers() {
        var context = new LoggerContext();

        QuietServers.configure(context, new DefaultJoranConfigurator() {
            @Override
            public ExecutionStatus configure(LoggerContext same) {
                return ExecutionStatus.INVOKE_NEXT_IF_ANY;
            }
        });

        assertThat(context.getLogger("io.raftkv.raft.node.RaftNode").isErrorEnabled())
                .isFalse();
        assertThat(context.getLogger(SystemTest.class).isWarnEnabled()).isTrue();
        assertThat(context.getLogger("com.example.MyTest").isInfoEnabled()).isTrue();
    }

    @Test
    void projectWithAConfigurationDecidesWhatTheServersLog(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("logback.xml"), "<configuration><root level='info'/></configuration>");
        var context = new LoggerContext();
        assertThat(ServiceLoader.load(Configurator.class)).singleElement().isInstanceOf(QuietServers.class);
        LoggerFactory.getILoggerFactory(); // the other tests keep their own configuration

        System.setProperty(ClassicConstants.CONFIG_FILE_PROPERTY, file.toString());
        try {
            new ContextInitializer(context).autoConfig();
        } finally {
            System.clearProperty(ClassicConstants.CONFIG_FILE_PROPERTY);
        }

        assertThat(context.getLogger("io.raftkv.raft.node.RaftNode").getEffectiveLevel())
                .isEqualTo(Level.INFO);
    }
}
