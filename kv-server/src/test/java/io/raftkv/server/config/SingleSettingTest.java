package io.raftkv.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.ctl.Kvctl;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the server one flag or environment variable at a time. */
class SingleSettingTest {
    /** Flags without which some others have no effect. */
    private static final List<String> ENABLING = List.of("--audit-log-path=-", "--rebuild-from-peers=auto");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --rebuild-delay                  | 7s         | delay=PT7S
            --heartbeat-interval             | 7          | heartbeatInterval=PT0.007S
            --election-timeout               | 7000       | electionTimeout=PT7S
            --watch-progress-notify-interval | 1m7s       | watchProgressInterval=PT1M7S
            --max-txn-ops                    | 7          | maxTxnOps=7
            --max-request-bytes              | 7000       | maxRequestBytes=7000
            --max-learners                   | 7          | maxLearners=7
            --snapshot-count                 | 7          | persistEntries=7
            --snapshot-catchup-entries       | 7          | retainedEntries=7
            --quota-backend-bytes            | 7000000000 | quotaBytes=7000000000
            --auto-compaction-retention      | 7          | retention=Period time=PT7H
            --corrupt-check-time             | 7h         | corruptCheckTime=PT7H
            --compact-hash-check-enabled     | true       | corruptCheckTime=PT12H
            --initial-corrupt-check          | true       | initialCorruptCheck=true
            --failure-domain                 | rack       | failureDomain=rack
            --replace-replicas-after         | 7m         | replaceAfter=PT7M
            --auth-token-ttl                 | 7          | ttl=PT7S
            --bcrypt-cost                    | 7          | bcryptCost=7
            --enable-grpc-gateway            | false      | json=OFF
            --max-client-connections         | 7          | maxConnections=7
            --max-concurrent-streams         | 7          | maxStreams=7
            --max-open-streams               | 7          | maxOpenStreams=7
            --max-waiting-requests           | 7          | maxWaitingRequests=7
            --max-watches                    | 7          | maxWatches=7
            --max-watches-per-connection     | 7          | maxWatchesPerConnection=7
            --grpc-keepalive-min-time        | 7s         | minPingInterval=PT7S
            --grpc-keepalive-interval        | 7m         | pingInterval=PT7M
            --grpc-keepalive-timeout         | 7s         | pingTimeout=PT7S
            --warning-unary-request-duration | 7ms        | slowRequest=PT0.007S
            --warning-apply-duration         | 7ms        | slowApply=PT0.007S
            --audit-log-maxsize              | 4096       | maxBytes=4294967296
            --audit-log-maxbackup            | 7          | maxBackups=7
            """)
    void flagAndItsVariableChangeOnlyTheirSettingInItsUnit(String flag, String value, String expected) {
        var settings = settings(Map.of(), flag + "=" + value);
        var defaults = settings(Map.of());

        assertThat(settings.stream().filter(setting -> !defaults.contains(setting)))
                .containsExactly(expected.split(" ", -1));
        assertThat(settings(Map.of(FlagDefaults.variableOf(flag), value))).isEqualTo(settings);
    }

    static Stream<String> variablesOfKvctl() {
        var help = new ByteArrayOutputStream();
        var out = new PrintStream(help, true, StandardCharsets.UTF_8);
        Kvctl.run(new String[] {"--help"}, InputStream.nullInputStream(), out, out);
        return Pattern.compile("RAFTKV_\\w+")
                .matcher(help.toString(StandardCharsets.UTF_8))
                .results()
                .map(match -> match.group());
    }

    @ParameterizedTest
    @MethodSource("variablesOfKvctl")
    @ValueSource(strings = {"RAFTKV_JAVA_OPTS", "RAFTKV_CORE_CLASSES", "RAFTKV_HOME"})
    void variableOfKvctlOrOfTheScriptsChangesNothing(String variable) {
        assertThat(settings(Map.of(variable, "any"))).isEqualTo(settings(Map.of()));
    }

    /** The components of the configuration and of its records, each as {@code name=value}. */
    private static List<String> settings(Map<String, String> environment, String... flags) {
        var arguments = Stream.concat(ENABLING.stream(), Stream.of(flags)).toList();
        var config = ServerCommand.parse(arguments, environment, new PrintWriter(Writer.nullWriter()));
        return List.of(config.orElseThrow().toString().split("[\\[\\], ]+", -1));
    }
}
