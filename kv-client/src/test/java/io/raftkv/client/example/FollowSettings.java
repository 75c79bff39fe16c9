package io.raftkv.client.example;

import io.raftkv.client.Get;
import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.HistoryReplacedException;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Watch;
import java.util.Map;
import java.util.TreeMap;

/** Keeps a copy of all keys below {@code settings/}, and prints it after each change. */
final class FollowSettings {
    private static final KeyRange SETTINGS = KeyRange.prefix("settings/");

    private FollowSettings() {}

    public static void main(String[] args) throws InterruptedException {
        try (var client = new KvClient(KvClientConfig.of("127.0.0.1:2379", "127.0.0.1:22379", "127.0.0.1:32379"))) {
            while (true) {
                follow(client);
            }
        }
    }

    /** Reads all settings, then applies the changes that were made since. */
    private static void follow(KvClient client) throws InterruptedException {
        Map<String, String> settings = new TreeMap<>();
        var read = client.get(Get.of(SETTINGS));
        read.pairs()
                .forEach(pair ->
                        settings.put(pair.key().toStringUtf8(), pair.value().toStringUtf8()));
        System.out.println(settings);
        try (var watcher = client.watchAfter(read.header(), Watch.of(SETTINGS))) {
            while (true) {
                for (var event : watcher.next().events()) {
                    String key = event.pair().key().toStringUtf8();
                    switch (event.type()) {
                        case PUT -> settings.put(key, event.pair().value().toStringUtf8());
                        case DELETE -> settings.remove(key);
                    }
                }
                System.out.println(settings);
            }
        } catch (HistoryCompactedException | HistoryReplacedException outdated) {
            System.out.println(outdated.getMessage() + "; reading everything again");
        }
    }
}
