package io.raftkv.server.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisabledOnOs(OS.WINDOWS)
class ScriptPathTest {

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "/src/kv,               /src/kv/kv-client/bin/kvctl,     kv-client/bin/kvctl",
                "/src/kv/kv-server,     /src/kv/kv-client/bin/kvctl,     ../kv-client/bin/kvctl",
                "/src/kv/kv-client/bin, /src/kv/kv-client/bin/kvctl,     ./kvctl",
                "/var/lib/data/one,     /opt/kv/kv-client/bin/kvctl,     /opt/kv/kv-client/bin/kvctl",
                "/src,                  /src/my kv/kv-client/bin/kvctl,  'my kv/kv-client/bin/kvctl'",
                "/src,                  /src/it's/kv-client/bin/kvctl,   'it'\\''s/kv-client/bin/kvctl'"
            })
    void pathWorksInTheCurrentDirectory(Path directory, Path script, String command) {
        assertThat(ScriptPath.from(directory, script)).isEqualTo(command);
    }
}
