package io.raftkv.jepsen.lesson.delivery;

import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Server;
import java.util.List;

/** How a client sends a write over a network that may lose the request or the answer. */
public interface Delivery {

    /**
     * Sends a write.
     *
     * @param servers to try, one after the other
     * @return the last reply; without an answer, nobody knows whether the write has been executed
     */
    Reply<String> send(Client client, List<Server> servers, PutRequest write);
}
