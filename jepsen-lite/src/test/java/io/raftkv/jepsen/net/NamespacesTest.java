package io.raftkv.jepsen.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NamespacesTest {

    @Test
    void eachSudoIsAskedToKeepTheVariablesInAWayThatItSupports() {
        var variables = List.of("BUG", "JAVA_HOME");

        assertThat(Namespaces.sudo("sudo-rs 0.2.15", variables)).endsWith("--preserve-env=BUG,JAVA_HOME");
        assertThat(Namespaces.sudo("Sudo version 1.9.15p5", variables)).endsWith("-E");
    }
}
