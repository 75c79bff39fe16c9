package io.raftkv.common;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a channel the addresses of one server, and looks them up again whenever the channel asks. gRPC's own resolver
 * caches them for 30 s and refuses some names that DNS and Docker allow, such as {@code kv_1}.
 */
public final class HostResolver extends NameResolver {

    /** The target of a channel with this resolver. */
    public static final String TARGET = "server:///";

    private final String authority;
    private final Function<Args, CompletionStage<List<InetSocketAddress>>> lookup;
    private final Function<Throwable, Status> explanation;
    private final Args args;
    private @Nullable Listener2 listener;

    private HostResolver(
            String authority,
            Function<Args, CompletionStage<List<InetSocketAddress>>> lookup,
            Function<Throwable, Status> explanation,
            Args args) {
        this.authority = authority;
        this.lookup = lookup;
        this.explanation = explanation;
        this.args = args;
    }

    /**
     * Creates the resolver of a channel.
     *
     * @param authority the server's host and port
     * @param lookup finds the addresses without blocking its caller; the arguments have the channel's executor for that
     * @param explanation gives the status of the calls after a failed lookup
     */
    public static Factory of(
            String authority,
            Function<Args, CompletionStage<List<InetSocketAddress>>> lookup,
            Function<Throwable, Status> explanation) {
        return new Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new HostResolver(authority, lookup, explanation, args);
            }

            @Override
            public String getDefaultScheme() {
                return "server";
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return authority;
    }

    @Override
    public void start(Listener2 channel) {
        listener = channel;
        refresh();
    }

    @Override
    public void refresh() {
        var _ = lookup.apply(args)
                .handle((found, failure) -> failure == null ? StatusOr.fromValue(group(found)) : unknown(failure))
                .thenAccept(result -> args.getSynchronizationContext().execute(() -> tell(result)));
    }

    private void tell(StatusOr<List<EquivalentAddressGroup>> result) {
        if (listener != null) {
            listener.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(result).build());
        }
    }

    private static List<EquivalentAddressGroup> group(List<InetSocketAddress> found) {
        return List.of(new EquivalentAddressGroup(List.copyOf(found)));
    }

    private StatusOr<List<EquivalentAddressGroup>> unknown(Throwable failure) {
        var cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return StatusOr.fromStatus(explanation.apply(cause));
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
