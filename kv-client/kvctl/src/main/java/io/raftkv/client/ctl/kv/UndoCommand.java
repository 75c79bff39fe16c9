package io.raftkv.client.ctl.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.Get;
import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.Watch;
import io.raftkv.client.ctl.command.LostException;
import io.raftkv.client.ctl.command.Subcommand;
import io.raftkv.client.ctl.command.WriteOut;
import io.raftkv.client.ctl.kv.Undo.Outcome;
import io.raftkv.client.internal.ControlCharacters;
import io.raftkv.client.internal.EtcdJson;
import io.raftkv.common.ShellWords;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kvctl undo}. */
@Command(
        name = "undo",
        description = "Writes back the keys that were deleted or changed after a revision. Keeps keys that were created"
                + " since, and never replaces a write that is made while it runs. Does not write back keys whose lease"
                + " has ended. Exits with 1 if it leaves out a key.")
public final class UndoCommand extends Subcommand implements Callable<Integer> {
    /** So many revisions may be a large part of what an automatic compaction keeps. */
    private static final int MANY_REVISIONS = 100;

    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);

    @Option(
            names = {"--revision", "--rev"},
            required = true,
            paramLabel = "N",
            description = "The last good revision; 'kvctl history KEY' helps to find it. It must not be compacted.")
    private long revision;

    @Option(
            names = "--until",
            paramLabel = "N",
            description = "The last revision to undo. Keys that were written later stay as they are. Default: the"
                    + " current revision")
    private @Nullable Long until;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only keys that begin with PREFIX. Default: all")
    private String prefix = "";

    @Option(names = "--dry-run", description = "Write nothing, and print what would happen to each key.")
    private boolean isDryRun;

    /** The words after {@code kvctl} that undo exactly the deletion of this range at this revision. */
    static String ofDeletion(KeyRange range, long revision) {
        var command = "undo --revision=" + (revision - 1) + " --until=" + revision;
        // The revisions are enough. The prefix spares the user the right to read all keys.
        for (int length = range.key().size(); length > 0; length--) {
            var prefix = range.key().substring(0, length);
            if (covers(KeyRange.prefix(prefix).end(), range.end())
                    && ControlCharacters.escape(prefix).equals(prefix.toStringUtf8())) {
                return command + " --prefix=" + ShellWords.quoted(prefix.toStringUtf8());
            }
        }
        return command;
    }

    /** Whether a range with the first end reaches at least as far as one with the second. */
    private static boolean covers(ByteString end, ByteString otherEnd) {
        var none = KeyRange.all().end();
        return end.equals(none) || (!otherEnd.equals(none) && Undo.KEY_ORDER.compare(end, otherEnd) >= 0);
    }

    /** A clause with what the user must know before undoing the deletion of so many keys; empty if they are few. */
    static String warningFor(long keys) {
        long revisions = keys / Undo.KEYS_PER_BATCH;
        return revisions < MANY_REVISIONS
                ? ""
                : "an undo adds " + revisions
                        + " revisions or more, so first stop any compaction that"
                        + " keeps a number of revisions, or it may discard the values that are still needed; ";
    }

    @Override
    public Integer call() throws InterruptedException {
        if (revision < 1 || (until != null && until < revision)) {
            throw badUsage("--revision must be at least 1, and --until must not be less than --revision");
        }
        var range = KeyRange.prefix(ByteString.copyFrom(prefix, kvctl().words()));
        try (var client = kvctl().connect()) {
            long now;
            try {
                now = client.get(Get.of(range).content(Get.Content.COUNT))
                        .header()
                        .revision();
            } catch (RequestRefusedException refused) {
                if (!refused.code().equals("PERMISSION_DENIED")) {
                    throw refused;
                }
                tell(refused.getMessage()
                        + "; an undo reads all keys of its --prefix, so give one that this user may read,"
                        + " or use another user");
                return 1;
            }
            long last = until == null ? Math.max(now, revision) : until;
            if (last > now) {
                tell("revision " + last + " does not exist yet; the current one is " + now);
                return 1;
            }
            return undo(client, range, last);
        }
    }

    private int undo(KvClient client, KeyRange range, long last) throws InterruptedException {
        try {
            client.get(Get.of(range).content(Get.Content.COUNT).atRevision(revision));
            if (until == null && !isDryRun) {
                tell("undoing the changes up to revision " + last + "; to continue after an interruption, add --until="
                        + last);
            }
            new Undo(client, revision, last, isDryRun ? Undo.Mode.DRY_RUN : Undo.Mode.WRITE, this::note).run(range);
        } catch (KvException | LostException e) {
            String reason = String.valueOf(e.getMessage());
            var done = count(Outcome.RESTORED) == 0 || isDryRun
                    ? ""
                    : " (keys written back so far: " + count(Outcome.RESTORED) + ")";
            // The usual remedy for a full store would destroy what the user wants back.
            var warning = reason.contains("database space exceeded")
                    ? "; raise the quota and run 'kvctl alarm disarm', or enlarge the disk, but do not compact beyond revision "
                            + revision
                    : "";
            tell(
                    reason.contains("has been compacted")
                            ? compacted(client, range) + done
                            : reason + done + warning + "; when this is fixed, run the command again with --until="
                                    + last);
            return 1;
        }
        summarize(last);
        return isDryRun || counts.keySet().stream().noneMatch(UndoCommand::isLeftOut) ? 0 : 1;
    }

    /** Only a watch reports the revision of the compaction. */
    private String compacted(KvClient client, KeyRange range) throws InterruptedException {
        var oldest = "";
        try (var watcher = client.watch(Watch.of(range).from(revision))) {
            watcher.next();
        } catch (HistoryCompactedException e) {
            oldest = "; the oldest revision that is still stored is " + e.compactRevision();
        }
        return "revision " + revision + " has been compacted, so only a backup has its values" + oldest;
    }

    private void note(ByteString key, Outcome outcome) {
        counts.merge(outcome, 1L, Long::sum);
        if (isDryRun || isLeftOut(outcome)) {
            kvctl().println(
                            kvctl().style() == WriteOut.JSON
                                    ? EtcdJson.of(json -> json.bytes("key", key).string("outcome", name(outcome)))
                                    : name(outcome) + " " + kvctl().printable(key));
        }
    }

    private static boolean isLeftOut(Outcome outcome) {
        return switch (outcome) {
            case CHANGED_LATER, LEASE_ENDED, TOO_LARGE -> true;
            case RESTORED, ALREADY_RESTORED, CREATED -> false;
        };
    }

    private void summarize(long last) {
        if (kvctl().style() == WriteOut.JSON) {
            kvctl().println(EtcdJson.of(json -> {
                json.number("revision", revision).number("until", last).flag("dry_run", isDryRun);
                for (var outcome : Outcome.values()) {
                    json.literal(name(outcome), Long.toString(count(outcome)));
                }
            }));
            return;
        }
        for (var outcome : Outcome.values()) {
            long count = count(outcome);
            if (count > 0 || outcome == Outcome.RESTORED) {
                kvctl().println(count + (count == 1 ? " key " : " keys ") + meaning(outcome, last));
            }
        }
    }

    private String meaning(Outcome outcome, long last) {
        return switch (outcome) {
            case RESTORED -> (isDryRun ? "would be " : "") + "written back as of revision " + revision;
            case ALREADY_RESTORED -> "already as of revision " + revision;
            case CREATED -> "kept: created after revision " + revision;
            case CHANGED_LATER -> "not written back: changed after revision " + last;
            case LEASE_ENDED -> "not written back: the lease has ended";
            case TOO_LARGE ->
                "not written back: too large for a transaction; use 'get --rev=" + revision + "' and 'put'";
        };
    }

    private long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    private static String name(Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT);
    }

    private void tell(String message) {
        err().println("kvctl undo: " + message);
    }
}
