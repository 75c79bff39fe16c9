package io.raftkv.jepsen.lesson.delivery;

import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.server.kv.SessionTicket;
import java.util.List;

/**
 * Repeats a write until there is an answer, and gives each write a number, which its repetitions share. The store
 * remembers the numbers that it has executed in this session, on every server, and answers a repetition without
 * executing it.
 */
public final class ExactlyOnce implements Delivery {

    private final long session;
    private long number;

    /** @param session opened in the store */
    public ExactlyOnce(long session) {
        this.session = session;
    }

    @Override
    public Reply<String> send(Client client, List<Server> servers, PutRequest write) {
        number++;
        Reply<String> reply = attempt(client, servers.getFirst(), write);
        for (int i = 1; i < servers.size() && !reply.isAnswered(); i++) {
            reply = attempt(client, servers.get(i), write);
        }
        return reply;
    }

    private Reply<String> attempt(Client client, Server server, PutRequest write) {
        var ticket = new SessionTicket(session, number, number - 1);
        return client.ask(
                server,
                "order, number " + number,
                store -> store.put(write, ticket).thenApply(put -> "done"),
                answer -> answer);
    }
}
