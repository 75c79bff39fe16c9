package io.raftkv.client.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.ctl.kv.GetCommand;
import io.raftkv.client.ctl.kv.MakeMirrorCommand;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class TargetCheckTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream output = new PrintStream(printed, true, StandardCharsets.UTF_8);

    @ParameterizedTest
    @CsvSource({
        "RAFTKV_KEYSPACE=, get k, RAFTKV_KEYSPACE is empty",
        "RAFTKV_KEYSPACE=events, get k --keyspace=, --keyspace is empty",
        "RAFTKV_CACERT=, get k, RAFTKV_CACERT is empty",
        "RAFTKV_USER=, get k --cert=c --key=k, RAFTKV_USER is empty",
        "A=, make-mirror --dest-keyspace= 127.0.0.1:1, --dest-keyspace is empty",
        "RAFTKV_KEYSPCAE=events, get k, did you mean RAFTKV_KEYSPACE?",
        "raftkv_keyspace=events, get k, did you mean RAFTKV_KEYSPACE?",
        "RAFTKV_ENDPOINT=n1:2379, get k, did you mean RAFTKV_ENDPOINTS?",
        "RAFTKV_CA_CERT=ca.crt, get k, did you mean RAFTKV_CACERT?",
        "ETCDCTL_ENDPOINTS=n1:2379, get k, set RAFTKV_ENDPOINTS"
    })
    void mistakeThatWouldSelectAnotherTargetIsRefused(String variable, String line, String reason) {
        assertThatThrownBy(() -> check(variable, line)).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "RAFTKV_KEYSPACE=, get k --keyspace=events",
        "RAFTKV_USER=, get k",
        "RAFTKV_KEYSPACE_DOMAIN=kv.example, get k",
        "RAFTKV_KEY_FILE=server.key, get k",
        "RAFTKV_PORT=tcp://10.0.0.1:2379, get k",
        "ETCDCTL_ENDPOINTS=n1:2379, get k --endpoints=n2:2379"
    })
    void overriddenVariablesAndThoseOfOtherProgramsAreAccepted(String variable, String line) {
        assertThatCode(() -> check(variable, line)).doesNotThrowAnyException();
    }

    @Test
    void emptyKeyspaceIsInvalidUsage() {
        var words = new String[] {"--endpoints=127.0.0.1:1", "--keyspace=", "lease", "list"};

        assertThat(Kvctl.run(words, InputStream.nullInputStream(), output, output))
                .isEqualTo(2);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("--keyspace is empty");
        assertThatThrownBy(() -> KvClientConfig.of("127.0.0.1:1").withKeyspace(""))
                .hasMessageContaining("is empty");
    }

    private void check(String variable, String line) {
        var parsed = new CommandLine(new Kvctl(StandardCharsets.UTF_8, InputStream.nullInputStream(), output))
                .addSubcommand(new GetCommand())
                .addSubcommand(new MakeMirrorCommand())
                .registerConverter(Endpoint.class, Endpoint::parse)
                .registerConverter(Duration.class, text -> Duration.ZERO)
                .parseArgs(line.split(" ", -1));
        String[] parts = variable.split("=", 2);
        new TargetCheck(parsed, Map.of(parts[0], parts[1])).run();
    }
}
