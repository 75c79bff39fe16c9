package io.raftkv.server.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the flags of a member, for programs that start a cluster. etcd understands them, too. */
public final class MemberFlags {
    private MemberFlags() {}

    /** The flags that say where a member stores its data and listens, in a list to which the caller may add. */
    public static List<String> of(String name, Path dataDir, String clientUrl, String peerUrl) {
        return new ArrayList<>(List.of(
                "--name=" + name,
                "--data-dir=" + dataDir,
                "--listen-client-urls=" + clientUrl,
                "--listen-peer-urls=" + peerUrl));
    }

    /** The flags that say where others reach a member. Only etcd needs them if it listens at the same URLs. */
    public static List<String> advertising(String clientUrl, String peerUrl) {
        return List.of("--advertise-client-urls=" + clientUrl, "--initial-advertise-peer-urls=" + peerUrl);
    }

    /** The flag that lists the initial members. */
    public static <M> String initialCluster(Stream<M> members, Function<M, String> name, Function<M, String> peerUrl) {
        return members.map(member -> name.apply(member) + "=" + peerUrl.apply(member))
                .collect(Collectors.joining(",", "--initial-cluster=", ""));
    }
}
