package io.raftkv.jepsen.command;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts on the programs in {@code examples/javascript}, which run in real time, and on wrong copies. */
@EnabledIfSystemProperty(named = Example.ALL, matches = "true")
class JavaScriptExamplesTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            unique-ids | kill      | randomUUID() | node.id + (node.count = (node.count ?? 0) + 1)
            broadcast  | partition | [...pending] });  | [...pending] }); pending.clear();
            g-counter  | partition | Math.max(ofPeers.get(src) ?? 0, sum) | (ofPeers.get(src) ?? 0) + sum
            """)
    void sameRunIsGoodWithoutTheMistakeAndAViolationWithIt(
            String workload, String nemesis, String right, String wrong, @TempDir Path directory) throws IOException {
        var example = Example.copy("javascript", directory);
        String node = example.javascript(workload + ".js");
        String flags = "--workload " + workload + " --seed 1 --time 15s --nemesis " + nemesis;
        ExampleRun.of(node, flags).assertGood();

        example.replace(workload + ".js", right, wrong);
        ExampleRun.of(node, flags).assertViolation();
    }
}
