package io.raftkv.jepsen.lesson.delivery;

import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Server;
import java.util.List;

/** Repeats a write until there is an answer. It is executed, perhaps several times. */
public final class AtLeastOnce implements Delivery {

    private final Delivery attempt = new AtMostOnce();

    @Override
    public Reply<String> send(Client client, List<Server> servers, PutRequest write) {
        Reply<String> reply = attempt.send(client, servers, write);
        return reply.isAnswered() || servers.size() == 1
                ? reply
                : send(client, servers.subList(1, servers.size()), write);
    }
}
