package io.raftkv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A workflow must not break when GitHub changes its default image. */
class WorkflowsTest {

    @ParameterizedTest
    @ValueSource(strings = {"../.github/workflows", "examples/ci"})
    void workflowsNameTheVersionsOfTheirImagesAndTools(String directory) throws IOException {
        try (var files = Files.list(Path.of(directory))) {
            assertThat(files)
                    .isNotEmpty()
                    .allSatisfy(
                            file -> assertThat(file).content().doesNotContainPattern("[-@:]latest|\\$CONDA|sudo -E"));
        }
    }

    @Test
    void theNightlyWorkflowRunsEveryJobOfTheScript() throws IOException {
        var jobs = Pattern.compile("(?m)^all=\\((.+)\\)$").matcher(Files.readString(Path.of("../.ci/nightly")));

        assertThat(jobs.find()).isTrue();
        assertThat(Path.of("../.github/workflows/nightly.yml"))
                .content()
                .contains("job: [" + jobs.group(1).replace(" ", ", ") + "]");
    }
}
