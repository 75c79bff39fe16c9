package io.raftkv.client.ctl.kv;

import io.raftkv.client.Txn;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.syntax.MalformedTxnException;
import io.raftkv.client.ctl.syntax.TxnReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code kvctl txn}. */
@Command(
        name = "txn",
        description = {
            "Evaluates compares, then executes one of two lists of requests, atomically.",
            "",
            "Standard input holds three sections, each ended by an empty line: the compares, the requests to"
                    + " execute if all compares are true, and those to execute otherwise. For example:",
            "",
            "  mod(\"key1\") > \"0\"",
            "",
            "  put key1 \"overwrote-key1\"",
            "",
            "  put key1 \"created-key1\"",
            "  get key2 --prefix",
            "",
            "Compares: mod, create, version, lease or value, with =, !=, < or >. Requests: put, get and del with the"
                    + " same arguments as the commands."
        })
public final class TxnCommand extends Subcommand implements Callable<Integer> {

    @Option(
            names = {"-i", "--interactive"},
            description = "Prompt for each section.")
    private boolean interactive;

    @Override
    public Integer call() throws IOException {
        // A decoder object reports malformed input; a charset name would silently replace it and so change the key.
        var lines = new BufferedReader(new InputStreamReader(kvctl().in(), StandardCharsets.UTF_8.newDecoder()));
        Txn txn;
        try {
            txn = new TxnReader(lines, this::prompt).read();
        } catch (MalformedTxnException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        } catch (CharacterCodingException e) {
            throw new ParameterException(
                    spec.commandLine(), "standard input is not UTF-8: write other bytes as \"\\xff\"", e);
        }
        return print((client, format) -> format.txn(client.txn(txn)));
    }

    private void prompt(String text) {
        if (interactive) {
            kvctl().out().println(text);
            kvctl().out().flush();
        }
    }
}
