package io.raftkv.jepsen.lesson.mistake;

import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.jepsen.lesson.delivery.Delivery;
import io.raftkv.server.kv.SessionTicket;
import java.util.List;

/** Like {@link io.raftkv.jepsen.lesson.delivery.ExactlyOnce}, but with a bug. */
public final class RenumberedWrites implements Delivery {

    private final long session;
    private long number;

    /** @param session opened in the store */
    public RenumberedWrites(long session) {
        this.session = session;
    }

    @Override
    public Reply<String> send(Client client, List<Server> servers, PutRequest write) {
        Reply<String> reply = attempt(client, servers.getFirst(), write);
        for (int i = 1; i < servers.size() && !reply.isAnswered(); i++) {
            reply = attempt(client, servers.get(i), write);
        }
        return reply;
    }

    private Reply<String> attempt(Client client, Server server, PutRequest write) {
        number++; // the mistake
        var ticket = new SessionTicket(session, number, number - 1);
        return client.ask(
                server,
                "order, number " + number,
                store -> store.put(write, ticket).thenApply(put -> "done"),
                answer -> answer);
    }
}
