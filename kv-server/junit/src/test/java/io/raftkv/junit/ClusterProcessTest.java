package io.raftkv.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterProcessTest {
    /** The two cannot share a constant, because this module does not compile against the server. */
    @Test
    void aClusterThatWaitsStillPrintsTheWordsThatKeepItAlive() {
        assertThat(Path.of("../cluster/src/main/java/io/raftkv/server/localcluster/ProcessCluster.java"))
                .content()
                .contains("println(\"" + ClusterProcess.WAITING);
    }

    @Test
    void linesBetweenTheAnswersHaveNoFields() {
        for (String line : List.of("", "result", "[0.01s][warning][cds] no archive", "{\"result\":\"cut")) {
            assertThat(ClusterProcess.fieldsOf(line).keySet()).as(line).isEmpty();
        }
        assertThat(ClusterProcess.fieldsOf("{\"result\":\"a\\nb\"}")
                        .get("result")
                        .getAsString())
                .isEqualTo("a\nb");
    }
}
