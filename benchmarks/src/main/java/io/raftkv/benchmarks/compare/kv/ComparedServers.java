package io.raftkv.benchmarks.compare.kv;

import static java.util.Objects.requireNonNull;

import io.raftkv.benchmarks.compare.Leftovers;
import io.raftkv.benchmarks.compare.ProcessUse;
import io.raftkv.benchmarks.compare.Surroundings;
import io.raftkv.benchmarks.load.ClosedLoop;
import io.raftkv.benchmarks.load.LoadWorkload;
import io.raftkv.common.FreePorts;
import io.raftkv.server.config.MemberFlags;
import io.raftkv.server.faults.Proxy;
import io.raftkv.server.faults.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster of servers of one kind, each with its own process and directory. For use by one thread. */
public final class ComparedServers implements AutoCloseable {

    private static final int SIZE = 3;
    private static final int VALUE_BYTES = 256;
    private static final String HOST = "http://127.0.0.1:";
    private static final int TRIES = 300;

    private final List<String> program;
    private final String javaOptions;
    private final int size;
    private final List<String> moreFlags;
    private final Leftovers leftovers;
    private final List<Integer> ports;
    private final Map<Integer, Process> processes = new ConcurrentHashMap<>();

    /** Null unless the servers are apart. They then reach each other at the proxied ports. */
    private @Nullable Proxy proxy;

    private final List<Integer> proxiedPorts = new ArrayList<>();

    /** How many servers are members so far. */
    private int members;

    private ComparedServers(List<String> program, String javaOptions, int size, List<String> moreFlags)
            throws IOException {
        this.program = program;
        this.javaOptions = javaOptions;
        this.size = size;
        this.members = size;
        this.moreFlags = List.copyOf(moreFlags);
        this.ports = FreePorts.pick(2 * size);
        this.leftovers = Leftovers.below(Surroundings.target());
    }

    /**
     * Builds this project's server if necessary, so that building does not delay the start.
     *
     * @throws IOException if the program does not run, or is not of this kind
     */
    public static void prepare(ServerKind kind) throws IOException, InterruptedException {
        prepare(kind, kind.program());
    }

    /** The same for another program, such as the server of another checkout. */
    public static void prepare(ServerKind kind, Path program) throws IOException, InterruptedException {
        var process = new ProcessBuilder(program.toString(), "--version")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var version = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0 || version.lines().noneMatch(line -> line.startsWith(kind.product()))) {
            throw new IOException(program + " --version does not answer as " + kind.title() + " does");
        }
    }

    /** Starts three servers, and returns when they accept puts. */
    public static ComparedServers start(ServerKind kind) throws IOException, InterruptedException {
        return start(kind, SIZE, List.of());
    }

    /**
     * Starts servers, and returns when they accept puts.
     *
     * @param size the number of servers, at least 1
     * @param moreFlags flags for all servers, in addition to addresses and members
     */
    public static ComparedServers start(ServerKind kind, int size, List<String> moreFlags)
            throws IOException, InterruptedException {
        var servers =
                new ComparedServers(List.of(kind.program().toString()), kind.javaOptions(), size, moreFlags).startAll();
        try {
            servers.awaitPut();
        } catch (IOException | InterruptedException | RuntimeException e) {
            servers.close();
            throw e;
        }
        return servers;
    }

    /**
     * Starts three servers, and neither waits for them nor sends them a request.
     *
     * @param javaOptions added to {@code RAFTKV_JAVA_OPTS}
     */
    public static ComparedServers startIdle(Path program, String javaOptions) throws IOException {
        return new ComparedServers(List.of(program.toString()), javaOptions, SIZE, List.of()).startAll();
    }

    /**
     * Starts a cluster of one server, which the others can {@link #join} in their order, and does not wait for it.
     *
     * @param program the command without its flags
     */
    public static ComparedServers startFirst(List<String> program, int size, List<String> moreFlags)
            throws IOException {
        var servers = new ComparedServers(program, "", size, moreFlags);
        servers.members = 1;
        return servers.startAll();
    }

    /** Starts servers with this round trip between any two, and does not wait for them. One more can {@link #join}. */
    public static ComparedServers startApart(ServerKind kind, int voters, Duration roundTrip, List<String> moreFlags)
            throws IOException {
        var servers =
                new ComparedServers(List.of(kind.program().toString()), kind.javaOptions(), voters + 1, moreFlags);
        var wire = new Wire();
        wire.setConditions(Wire.Conditions.delayedBy(roundTrip.dividedBy(2)));
        var proxy = new Proxy();
        for (int port : servers.ports.subList(servers.size, 2 * servers.size)) {
            servers.proxiedPorts.add(proxy.open(
                            new InetSocketAddress("127.0.0.1", 0), new InetSocketAddress("127.0.0.1", port), wire, wire)
                    .getPort());
        }
        servers.proxy = proxy;
        servers.members = voters;
        return servers.startAll();
    }

    /** Starts a server that has just been added as a member, without waiting for it. */
    public void join(int i) throws IOException {
        members = Math.max(members, i + 1);
        start(i, List.of("--initial-cluster-state=existing"));
    }

    /** The URL of a server for the others. */
    public String peerUrl(int i) {
        return HOST + (proxy == null ? ports.get(size + i) : proxiedPorts.get(i));
    }

    private ComparedServers startAll() throws IOException {
        try {
            for (int i = 0; i < members; i++) {
                start(i);
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        return this;
    }

    /**
     * Starts the process of one server with its existing data, without waiting for it.
     *
     * @param i from 0; the server must not be running
     */
    public void start(int i) throws IOException {
        start(i, List.of());
    }

    /**
     * Starts the process of one server, like {@link #start(int)}.
     *
     * @param flagsNow additional flags for this start only
     */
    public void start(int i, List<String> flagsNow) throws IOException {
        String clientUrl = HOST + ports.get(i);
        String peerUrl = peerUrl(i);
        List<String> command = MemberFlags.of("n" + i, dataDirectory(i), clientUrl, HOST + ports.get(size + i));
        command.addAll(0, program);
        command.addAll(MemberFlags.advertising(clientUrl, peerUrl));
        command.add(MemberFlags.initialCluster(IntStream.range(0, members).boxed(), n -> "n" + n, this::peerUrl));
        command.add("--initial-cluster-token=compare");
        command.addAll(moreFlags);
        command.addAll(flagsNow);
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(i).toFile()));
        // Changed sources do not matter after prepare, so that all rounds measure the same build.
        builder.environment().put("raftkv_accept_old_build", "yes");
        builder.environment().merge("RAFTKV_JAVA_OPTS", javaOptions, (given, more) -> given + " " + more);
        processes.put(i, leftovers.start(builder));
    }

    /** Kills a server with SIGKILL, and waits until its process has ended. */
    public void kill(int i) {
        var process = requireNonNull(processes.remove(i), "not running");
        process.destroyForcibly();
        process.onExit().join();
    }

    /** The id of the process of a running server. */
    public long pid(int i) {
        return requireNonNull(processes.get(i), "not running").pid();
    }

    /** The process of a server, or null if it was killed or never started. Any thread may call it. */
    public @Nullable Process process(int i) {
        return processes.get(i);
    }

    /** The data directory of a server. */
    public Path dataDirectory(int i) {
        return leftovers.directory().resolve("n" + i);
    }

    /** {@code host:port} of each server, for clients. */
    public List<String> endpoints() {
        return ports.subList(0, size).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** The file with the output of a server. */
    public Path log(int i) {
        return leftovers.directory().resolve("n" + i + ".log");
    }

    private void awaitPut() throws IOException, InterruptedException {
        try (var client = load(1)) {
            for (int i = 0; i < TRIES; i++) {
                var tried = client.run(LoadWorkload.PUT, size, Duration.ZERO, Duration.ofMillis(100));
                if (tried.operations() > 0 && tried.errors() == 0) {
                    return;
                }
            }
        }
        throw new IOException("not all servers answer"
                + IntStream.range(0, size).mapToObj(this::describe).collect(Collectors.joining()));
    }

    /** The logs are deleted with the servers, so an error must show them. */
    private String describe(int i) {
        var process = requireNonNull(processes.get(i));
        String state = process.isAlive() ? "is running" : "has exited with " + process.exitValue();
        return "\nn" + i + " " + state + ", and its log ends with\n" + Leftovers.tail(log(i));
    }

    /** Clients with 256-byte values and 16 connections to all servers. The caller must close them. */
    public ClosedLoop load(int keys) {
        return load(keys, VALUE_BYTES);
    }

    /** Clients with values of this size and 16 connections to all servers. The caller must close them. */
    public ClosedLoop load(int keys, int valueBytes) {
        final int connections = 16;
        return new ClosedLoop(endpoints(), connections, keys, valueBytes);
    }

    /** The resources that the running servers have used so far. */
    public ProcessUse use() {
        return leftovers.use();
    }

    @Override
    public void close() {
        leftovers.close();
        if (proxy != null) {
            proxy.close();
        }
    }
}
