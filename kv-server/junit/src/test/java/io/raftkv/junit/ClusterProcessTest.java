package io.raftkv.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ClusterProcessTest {
    /** The two cannot share a constant, because this module does not compile against the server. */
    @Test
    void aClusterThatWaitsStillPrintsTheWordsThatKeepItAlive() {
        assertThat(Path.of("../cluster/src/main/java/io/raftkv/server/localcluster/ProcessCluster.java"))
                .content()
                .contains("println(\"" + ClusterProcess.WAITING);
    }
}
