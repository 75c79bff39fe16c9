package io.raftkv.jepsen.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@EnabledOnOs(OS.LINUX)
class CrashedTesterIT {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -Xmx1k                                  | list                                          | cannot start the tester
            -Xmx24m                                 | run --workload append --time 1h               | out of memory
            --limit-modules=java.se,jdk.unsupported | serve docs                                    | NoClassDefFoundError
            """)
    void aCrashNeverHasTheExitStatusOfAViolation(String javaOptions, String arguments, String reason) throws Exception {
        var builder = new ProcessBuilder(("bin/jepsen-lite " + arguments).split(" ")).redirectErrorStream(true);
        builder.environment().put("RAFTKV_JAVA_OPTS", javaOptions);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("raftkv_accept_old_build", "yes");

        Process tester = builder.start();

        assertThat(new String(tester.getInputStream().readAllBytes(), UTF_8)).contains(reason);
        assertThat(tester.waitFor()).isEqualTo(JepsenLite.UNKNOWN);
    }
}
