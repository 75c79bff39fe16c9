package io.raftkv.client.ctl.syntax;

import io.raftkv.client.Get;
import io.raftkv.client.ctl.format.OutputFormat;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The arguments of {@code get}, on the command line and in a transaction. */
@Command(name = "get")
public final class GetArguments {
    private enum SortBy {
        CREATE,
        KEY,
        MODIFY,
        VALUE,
        VERSION
    }

    private enum Order {
        ASCEND,
        DESCEND
    }

    private enum Consistency {
        L,
        S
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private KeyArguments keys = new KeyArguments();

    @Option(names = "--limit", paramLabel = "N", description = "Print at most N pairs.")
    private long limit;

    @Option(names = "--rev", paramLabel = "REVISION", description = "Read at this revision.")
    private long revision;

    @Option(names = "--sort-by", paramLabel = "WHAT", description = "Sort by this field: ${COMPLETION-CANDIDATES}")
    private SortBy sortBy = SortBy.KEY;

    @Option(names = "--order", paramLabel = "ORDER", description = "Sort direction: ${COMPLETION-CANDIDATES}")
    private @Nullable Order order;

    @Option(names = "--keys-only", description = "Print keys without their values.")
    private boolean keysOnly;

    @Option(names = "--count-only", description = "Print only the number of keys.")
    private boolean countOnly;

    @Option(names = "--print-value-only", description = "Print values without their keys.")
    private boolean printValueOnly;

    @Option(
            names = "--min-create-rev",
            paramLabel = "REVISION",
            description = "Print only keys that were created at this revision or later.")
    private long minCreateRevision;

    @Option(
            names = "--max-create-rev",
            paramLabel = "REVISION",
            description = "Print only keys that were created at this revision or earlier.")
    private long maxCreateRevision;

    @Option(
            names = "--min-mod-rev",
            paramLabel = "REVISION",
            description = "Print only keys that were last written at this revision or later.")
    private long minModRevision;

    @Option(
            names = "--max-mod-rev",
            paramLabel = "REVISION",
            description = "Print only keys that were last written at this revision or earlier.")
    private long maxModRevision;

    @Option(
            names = "--consistency",
            paramLabel = "l|s",
            description =
                    "l: linearizable. s: serializable, answered by any single server from its own state. Default: l")
    private Consistency consistency = Consistency.L;

    public Get get(Charset charset) {
        if (limit < 0 || revision < 0) {
            throw new ParameterException(spec.commandLine(), "--limit and --rev must not be negative");
        }
        if ((keysOnly ? 1 : 0) + (countOnly ? 1 : 0) + (printValueOnly ? 1 : 0) > 1) {
            throw new ParameterException(
                    spec.commandLine(), "--keys-only, --count-only and --print-value-only cannot be combined");
        }
        if (minCreateRevision < 0 || maxCreateRevision < 0 || minModRevision < 0 || maxModRevision < 0) {
            throw new ParameterException(spec.commandLine(), "revisions must not be negative");
        }
        return Get.of(keys.range(charset))
                .limit(limit)
                .atRevision(revision)
                .sortedBy(target(), sortOrder())
                .content(countOnly ? Get.Content.COUNT : keysOnly ? Get.Content.KEYS : Get.Content.PAIRS)
                .created(new Get.Revisions(minCreateRevision, maxCreateRevision))
                .modified(new Get.Revisions(minModRevision, maxModRevision))
                .consistency(
                        consistency == Consistency.S ? Get.Consistency.SERIALIZABLE : Get.Consistency.LINEARIZABLE);
    }

    public OutputFormat.Shown shown() {
        if (countOnly) {
            return OutputFormat.Shown.COUNT;
        }
        return printValueOnly ? OutputFormat.Shown.VALUES : OutputFormat.Shown.PAIRS;
    }

    private Get.SortTarget target() {
        return switch (sortBy) {
            case CREATE -> Get.SortTarget.CREATE;
            case KEY -> Get.SortTarget.KEY;
            case MODIFY -> Get.SortTarget.MOD;
            case VALUE -> Get.SortTarget.VALUE;
            case VERSION -> Get.SortTarget.VERSION;
        };
    }

    private Get.SortOrder sortOrder() {
        if (order == null) {
            return Get.SortOrder.NONE;
        }
        return switch (order) {
            case ASCEND -> Get.SortOrder.ASCEND;
            case DESCEND -> Get.SortOrder.DESCEND;
        };
    }
}
