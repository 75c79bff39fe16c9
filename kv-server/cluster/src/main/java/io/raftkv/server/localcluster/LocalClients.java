package io.raftkv.server.localcluster;

import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.OutcomeUnknownException;
import io.raftkv.client.Put;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.state.RequestText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The clients of the live page: one for each server, which never turns to another. Any thread may call any method. */
final class LocalClients implements AutoCloseable {

    /** The keys in an overview. */
    private static final int MAX_KEYS = 12;

    private static final int PUTS_AT_ONCE = 100;

    /**
     * The first keys of a server's store.
     *
     * @param pairs keys and values, shortened and escaped
     * @param count of all keys
     * @param trouble why they could not be read; otherwise empty
     */
    record Keys(List<List<String>> pairs, long count, String trouble) {}

    private record ClientSettings(String endpoint, Duration timeout) {}

    private final Supplier<Duration> timeout;
    private final Map<ClientSettings, KvClient> clients = new ConcurrentHashMap<>();
    private final Map<String, Keys> keys = new ConcurrentHashMap<>();
    private final Set<LocalMember> asked = ConcurrentHashMap.newKeySet();

    LocalClients(Supplier<Duration> timeout) {
        this.timeout = timeout;
    }

    private KvClient at(LocalMember server) {
        return clients.computeIfAbsent(
                new ClientSettings(server.endpoint(), timeout.get()),
                settings -> new KvClient(KvClientConfig.of(settings.endpoint()).requestTimeout(settings.timeout())));
    }

    /** Says what the client was told. */
    String put(LocalMember server, String key, String value) {
        try {
            return "OK, revision " + at(server).put(key, value).header().revision();
        } catch (OutcomeUnknownException unknown) {
            return "outcome unknown: " + unknown.getMessage();
        } catch (KvException | IllegalArgumentException refused) {
            return "refused, so nothing was written: " + refused.getMessage();
        }
    }

    /** Says what the client was told. */
    String get(LocalMember server, String key, Get.Consistency consistency) {
        try {
            KeyValue pair = at(server).get(Get.of(key).consistency(consistency)).first();
            return pair == null ? "there is no such key" : RequestText.word(pair.value());
        } catch (KvException | IllegalArgumentException failed) {
            return "no answer: " + failed.getMessage();
        }
    }

    /** Writes the key {@code filler} at least so many times, to lengthen the log. */
    void fill(LocalMember server, int count) {
        var put = Put.of("filler", "x");
        try {
            for (int done = 0; done < count; done += PUTS_AT_ONCE) {
                IntStream.range(0, PUTS_AT_ONCE)
                        .mapToObj(i -> at(server).putAsync(put))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
        } catch (CompletionException failed) {
            throw new StartRefusedException("a put at " + server.name() + " failed: " + reason(failed), failed);
        }
    }

    /** Begins to read a server's own state, which adds no step to Raft, unless such a read is in progress. */
    void refreshKeys(LocalMember server) {
        if (asked.add(server)) {
            var first = Get.of(KeyRange.all()).limit(MAX_KEYS).consistency(Get.Consistency.SERIALIZABLE);
            var _ = at(server).getAsync(first).whenComplete((result, failure) -> {
                keys.put(server.name(), failure == null ? keysOf(result) : new Keys(List.of(), 0, reason(failure)));
                asked.remove(server);
            });
        }
    }

    private static Keys keysOf(GetResult result) {
        var pairs = result.pairs().stream()
                .map(pair -> List.of(RequestText.word(pair.key()), RequestText.word(pair.value())))
                .toList();
        return new Keys(pairs, result.count(), "");
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
        return String.valueOf((cause == null ? failure : cause).getMessage());
    }

    /** By the name of the server, the result of its last {@link #refreshKeys}. */
    Map<String, Keys> keys() {
        return keys;
    }

    @Override
    public void close() {
        clients.values().forEach(KvClient::close);
    }
}
