package io.raftkv.client.ctl.kv;

import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.Header;
import io.raftkv.client.KvClient;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.format.OutputFormat;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kvctl elect}. */
@Command(
        name = "elect",
        description = "Takes part in an election and leads until this command is ended, or shows who leads.")
public final class ElectCommand extends Subcommand implements Callable<Integer> {

    @Option(
            names = {"-l", "--listen"},
            description = "Print each leader, without taking part.")
    private boolean listen;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "How long the leadership lasts if this command dies. Default: 10")
    private long ttl;

    @Parameters(index = "0", paramLabel = "NAME", description = "The election.")
    private String name = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "PROPOSAL", description = "The value that others see.")
    private @Nullable String proposal;

    @Override
    public Integer call() throws InterruptedException {
        if (listen == (proposal != null)) {
            throw badUsage(listen ? "--listen takes no PROPOSAL" : "missing PROPOSAL, or --listen");
        }
        try (var client = kvctl().connect()) {
            return proposal == null ? listen(client) : campaign(client, proposal);
        }
    }

    private int listen(KvClient client) throws InterruptedException {
        try (var observer = client.observe(text(name))) {
            while (!kvctl().out().checkError()) {
                var leader = observer.next();
                var header = new Header(0, 0, leader.modRevision(), 0);
                print(new GetResult(header, List.of(leader), false, 0));
            }
            return 0;
        }
    }

    private int campaign(KvClient client, String value) throws InterruptedException {
        try (var leadership = client.campaign(text(name), text(value), Duration.ofSeconds(ttl))) {
            print(client.get(Get.of(leadership.key())));
            return LostException.awaitLoss(leadership, "no longer the leader of " + name);
        }
    }

    private String text(String word) {
        return kvctl().text(word, spec.commandLine());
    }

    private void print(GetResult leader) {
        kvctl().format(WriteOut.SIMPLE).get(leader, OutputFormat.Shown.PAIRS);
        kvctl().out().flush();
    }
}
