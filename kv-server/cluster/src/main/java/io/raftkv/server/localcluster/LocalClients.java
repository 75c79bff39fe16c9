package io.raftkv.server.localcluster;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The clients of the live page: one for each server, which never turns to another. Any thread may call any method. */
final class LocalClients implements AutoCloseable {

    /** The keys in an overview. */
    private static final int MAX_KEYS = 50;

    /** Of a longer key or value, an overview has only the beginning. */
    private static final int LONGEST_IN_OVERVIEW = 400;

    /** A server reads its own state at once, or is too busy to be shown. */
    private static final Duration OVERVIEW_TIMEOUT = Duration.ofSeconds(2);

    private static final int PUTS_AT_ONCE = 100;

    /**
     * The first keys in the servers' stores.
     *
     * @param troubles by server, why its keys could not be read; empty if they could
     * @param count of the keys at the server that has the most
     */
    private record Overview(Map<String, String> troubles, List<Row> rows, long count) {}

    /** @param values by server, without those that lack the key */
    private record Row(String key, Map<String, String> values) {}

    private record ClientSettings(String endpoint, Duration timeout) {}

    private final Supplier<Duration> timeout;
    private final Map<ClientSettings, KvClient> clients = new ConcurrentHashMap<>();

    LocalClients(Supplier<Duration> timeout) {
        this.timeout = timeout;
    }

    private KvClient at(LocalMember server) {
        return at(server, timeout.get());
    }

    private KvClient at(LocalMember server, Duration limit) {
        return clients.computeIfAbsent(
                new ClientSettings(server.endpoint(), limit),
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

    /**
     * The whole value.
     *
     * @throws StartRefusedException if there is none, so that no value can be mistaken for that
     */
    String get(LocalMember server, String key, Get.Consistency consistency) {
        try {
            KeyValue pair = at(server).get(Get.of(key).consistency(consistency)).first();
            if (pair == null) {
                throw new StartRefusedException("there is no such key");
            }
            return RequestText.readable(pair.value(), Integer.MAX_VALUE);
        } catch (KvException | IllegalArgumentException failed) {
            throw new StartRefusedException("no answer: " + failed.getMessage(), failed);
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

    /** An {@link Overview} of the keys with this prefix, as JSON. Each server reads its own state, which adds no step to Raft. */
    String keys(List<LocalMember> servers, String prefix) {
        var first = Get.of(KeyRange.prefix(prefix)).limit(MAX_KEYS).consistency(Get.Consistency.SERIALIZABLE);
        var answers = new TreeMap<String, CompletableFuture<GetResult>>();
        servers.forEach(server ->
                answers.put(server.name(), at(server, OVERVIEW_TIMEOUT).getAsync(first)));
        var troubles = new TreeMap<String, String>();
        var values = new TreeMap<ByteString, Map<String, String>>(ByteString.unsignedLexicographicalComparator());
        long count = 0;
        for (var answer : answers.entrySet()) {
            try {
                GetResult result = answer.getValue().join();
                troubles.put(answer.getKey(), "");
                count = Math.max(count, result.count());
                result.pairs()
                        .forEach(pair -> values.computeIfAbsent(pair.key(), _ -> new TreeMap<>())
                                .put(answer.getKey(), inOverview(pair.value())));
            } catch (CompletionException failed) {
                troubles.put(answer.getKey(), reason(failed));
            }
        }
        var rows = values.entrySet().stream()
                .limit(MAX_KEYS)
                .map(row -> new Row(inOverview(row.getKey()), row.getValue()))
                .toList();
        return new Gson().toJson(new Overview(troubles, rows, count));
    }

    private static String inOverview(ByteString bytes) {
        String text = RequestText.readable(bytes, LONGEST_IN_OVERVIEW);
        return bytes.size() > LONGEST_IN_OVERVIEW && text.endsWith("…") ? text + " (" + bytes.size() + " bytes)" : text;
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
        return String.valueOf((cause == null ? failure : cause).getMessage());
    }

    @Override
    public void close() {
        clients.values().forEach(KvClient::close);
    }
}
