package io.raftkv.jepsen.example;

import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.service.RaftServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;

/** Runs a server of a ledger. It uses nothing that earlier releases of the library lack. */
final class LedgerServer {
    private LedgerServer() {}

    /** The arguments are "init" or "start", the class of the state, the id, and the addresses of all servers. */
    public static void main(String[] args) throws ReflectiveOperationException, IOException, InterruptedException {
        var state = Class.forName(args[1])
                .asSubclass(Ledger.class)
                .getDeclaredConstructor()
                .newInstance();
        int id = Integer.parseInt(args[2]);
        String[] addresses = Arrays.copyOfRange(args, 3, args.length);
        var builder = RaftServer.builder(1, id, addresses[id - 1], Path.of("data-" + id))
                .serveClients()
                .join(addresses)
                .configureRaft(raft -> raft.withRetainedEntries(20))
                .configureNode(node -> node.withPersistEvery(new RaftNodeConfig.PersistEvery(100, 1 << 20)));
        if (args[0].equals("init")) {
            builder.init(state);
        }
        try (var server = builder.start(state)) {
            while (!server.node()
                    .read()
                    .handle((index, failure) -> failure == null)
                    .join()) {
                Thread.sleep(100);
            }
            System.out.println("caught up");
            while (System.in.read() >= 0) {
                var sums = server.compareStates();
                System.out.println(sums.checksums().size() + (sums.differ() ? " differ" : " agree"));
            }
        }
    }
}
