package io.raftkv.raft.http2;

/** The implementations of HTTP/2 that can carry gRPC. They work together, so each process can choose its own. */
public enum Http2 {
    /** This package. */
    LEAN,
    /** gRPC's own transport, which needs more processor time. */
    GRPC_NETTY;

    /** The system property that chooses: {@code lean}, the default, or {@code grpc-netty}. */
    public static final String PROPERTY = "raftkv.http2";

    /**
     * The implementation that {@link #PROPERTY} names.
     *
     * @throws IllegalArgumentException if it names neither
     */
    public static Http2 chosen() {
        String name = System.getProperty(PROPERTY, "lean");
        return switch (name) {
            case "lean" -> LEAN;
            case "grpc-netty" -> GRPC_NETTY;
            default ->
                throw new IllegalArgumentException("-D" + PROPERTY + "=" + name + ": must be lean or grpc-netty");
        };
    }
}
