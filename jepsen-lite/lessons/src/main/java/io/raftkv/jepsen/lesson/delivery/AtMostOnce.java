package io.raftkv.jepsen.lesson.delivery;

import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Server;
import java.util.List;

/** Sends a write once. It may get lost, but it is never executed twice. */
public final class AtMostOnce implements Delivery {

    @Override
    public Reply<String> send(Client client, List<Server> servers, PutRequest write) {
        return client.ask(
                servers.getFirst(), "order", store -> store.put(write).thenApply(put -> "done"), answer -> answer);
    }
}
