package io.raftkv.jepsen.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.workload.Workloads;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random combinations of the flags of a simulated run, with extreme values. {@code -Draftkv.test.flags=N} sets their number. */
@Tag("slow")
class GeneratedFlagsTest {

    static Stream<String> combinations() {
        return LongStream.range(0, Long.getLong("raftkv.test.flags", 150)).mapToObj(seed -> {
            var random = new SplittableRandom(seed).split();
            return "--seed " + seed
                    + " --workload " + one(random, Workloads.all()).name()
                    + " --nemesis "
                    + Stream.generate(() -> one(random, Nemeses.all()).name())
                            .limit(random.nextInt(1, 4))
                            .distinct()
                            .collect(Collectors.joining("+"))
                    + " --nodes " + one(random, List.of(1, 1, 2, 2, 3, 4, 7))
                    + " --clients " + one(random, List.of(1, 2, 5, 20))
                    + " --rate " + one(random, List.of(1, 10, 50))
                    + " --time " + one(random, List.of("1ms", "500ms", "5s", "15s", "15s"))
                    + " --conditions " + one(random, List.of("usual", "random"));
        });
    }

    private static <T> T one(RandomGenerator random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    @ParameterizedTest
    @MethodSource("combinations")
    void runEndsWithAVerdictOrIsRefusedWithTheNameOfAFlag(String flags, @TempDir Path report) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        String[] words = Stream.concat(Stream.of(("run " + flags).split(" ")), Stream.of("--report", report.toString()))
                .toArray(String[]::new);

        int status = JepsenLite.run(words, out, out);

        String output = bytes.toString(UTF_8);
        assertThat(output).as(flags).doesNotContain("\tat ", "Exception");
        if (output.startsWith("seed ")) {
            assertThat(report.resolve("index.html")).as(output).exists();
            assertThat(status == 1 && !flags.contains("disk-lost-writes"))
                    .as("correct servers are accused: " + output)
                    .isFalse();
        } else {
            assertThat(status).as(output).isEqualTo(JepsenLite.UNKNOWN);
            assertThat(output).as(flags).containsPattern("nemesis|nodes|workload|--world");
        }
    }
}
