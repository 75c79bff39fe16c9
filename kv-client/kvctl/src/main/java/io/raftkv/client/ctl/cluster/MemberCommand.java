package io.raftkv.client.ctl.cluster;

import io.raftkv.client.KvClient;
import io.raftkv.client.Member;
import io.raftkv.client.MemberList;
import io.raftkv.client.UnavailableException;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.internal.ControlCharacters;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code kvctl member ...}. */
@Command(name = "member", description = "Adds, removes and changes members of the cluster.")
public final class MemberCommand extends Subcommand {

    @Command(description = "Lists the members. 'kvctl members' shows them as a table.")
    int list() {
        return print((client, format) -> format.members(client.memberList()));
    }

    @Command(
            name = "ok-to-stop",
            description = "Exits with 0 if a machine may go down now: every keyspace keeps a majority of current"
                    + " replicas without it. Otherwise says why not. Stop only one machine after each answer.")
    int okToStop(
            @Parameters(paramLabel = "MACHINE", description = "The name or hexadecimal id of a member.") String machine,
            @Option(
                            names = "--restart",
                            description =
                                    "It will return with its data. Keyspaces with one or two replicas may pause until then.")
                    boolean restart,
            @Option(names = "--wait", paramLabel = "TIME", description = "How long to wait until it may.") @Nullable
                    Duration wait)
            throws InterruptedException {
        long deadline = System.nanoTime() + (wait == null ? 0 : wait.toNanos());
        var told = new HashSet<String>();
        try (var client = kvctl().connectToFirstKeyspace()) {
            while (true) {
                List<String> obstacles;
                try {
                    obstacles = client.keyspaces().obstaclesToStop(machine, restart);
                } catch (UnavailableException e) {
                    obstacles = List.of("the cluster cannot tell: " + e.getMessage());
                }
                if (obstacles.isEmpty()) {
                    kvctl().println(ControlCharacters.escape(machine) + " may be "
                            + (restart ? "restarted" : "stopped"));
                    return 0;
                }
                obstacles.stream()
                        .filter(told::add)
                        .map(ControlCharacters::escape)
                        .forEach(err()::println);
                if (System.nanoTime() - deadline >= 0) {
                    throw new LostException(ControlCharacters.escape(machine) + " must keep running");
                }
                Thread.sleep(Duration.ofSeconds(1));
            }
        }
    }

    @Command(description = "Adds a member and prints the flags for starting it.")
    int add(
            @Parameters(paramLabel = "NAME", description = "The --name of the new member.") String name,
            @Option(
                            names = "--peer-urls",
                            split = ",",
                            required = true,
                            paramLabel = "URL",
                            description = "Where the other members can reach it.")
                    List<String> peerUrls,
            @Option(
                            names = "--learner",
                            description =
                                    "Add the member as a learner, which does not vote until it is promoted. Without"
                                            + " this flag, it votes as soon as it has caught up.")
                    boolean learner) {
        if (name.isEmpty() || name.indexOf(',') >= 0 || name.indexOf('=') >= 0) {
            throw badUsage("NAME \"" + name + "\" must not be empty or contain '=' or ','");
        }
        try (var client = kvctl().connect()) {
            requireFree(name, client);
            var role = learner ? Member.Role.LEARNER : Member.Role.VOTER;
            kvctl().format(WriteOut.SIMPLE).added(client.memberAdd(peerUrls, role), name);
        }
        return 0;
    }

    /** The cluster would accept the member, but no server starts with two members of the same name in its flags. */
    private void requireFree(String name, KvClient client) {
        for (var member : client.memberList().members()) {
            if (member.name().equals(name)) {
                throw badUsage("member " + Long.toHexString(member.id()) + " is already named " + name
                        + "; choose another NAME");
            }
        }
    }

    @Command(description = "Removes a member permanently; its server stops.")
    int remove(@Parameters(paramLabel = "ID", description = "The member's id, as listed.") String id) {
        return change(id, "removed from", member -> client -> client.memberRemove(member));
    }

    @Command(description = "Changes the peer URLs of a member.")
    int update(
            @Parameters(paramLabel = "ID", description = "The member's id, as listed.") String id,
            @Option(
                            names = "--peer-urls",
                            split = ",",
                            required = true,
                            paramLabel = "URL",
                            description = "Where the other members can reach it.")
                    List<String> peerUrls) {
        return change(id, "updated in", member -> client -> client.memberUpdate(member, peerUrls));
    }

    @Command(description = "Turns a learner that has caught up into a voter.")
    int promote(@Parameters(paramLabel = "ID", description = "The learner's id, as listed.") String id) {
        return change(id, "promoted in", member -> client -> client.memberPromote(member));
    }

    private int change(String id, String done, LongFunction<Function<KvClient, MemberList>> change) {
        long member = id(id, spec);
        try (var client = kvctl().connect()) {
            var result = change.apply(member).apply(client);
            kvctl().format(WriteOut.SIMPLE)
                    .changed(
                            "Member " + Long.toHexString(member) + " " + done + " cluster "
                                    + Long.toHexString(result.header().clusterId()),
                            result);
        }
        return 0;
    }

    /** Parses a member id, a hexadecimal number as in the member list. */
    static long id(String text, CommandSpec spec) {
        try {
            return Long.parseUnsignedLong(text, 16);
        } catch (NumberFormatException e) {
            throw new ParameterException(
                    spec.commandLine(), "\"" + text + "\" is not a member id such as 8e9e05c52164694d");
        }
    }
}
