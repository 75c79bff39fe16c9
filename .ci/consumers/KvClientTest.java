package org.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.UnavailableException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class KvClientTest {

    @Test
    void clientWritesAndReads() {
        try (var client = new KvClient(KvClientConfig.of(System.getenv("CONSUMERS_ENDPOINT")))) {
            client.put("greeting", "hello");
            assertThat(client.get("greeting").count()).isEqualTo(1);
        }
    }

    @Test
    void clientSaysThatNoServerAnswers() {
        var config = KvClientConfig.of("127.0.0.1:1").requestTimeout(Duration.ofMillis(500));
        try (var client = new KvClient(config)) {
            assertThatThrownBy(() -> client.get("greeting")).isInstanceOf(UnavailableException.class);
        }
    }
}
