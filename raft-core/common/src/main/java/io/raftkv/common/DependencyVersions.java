package io.raftkv.common;

import java.lang.module.ModuleDescriptor.Version;
import java.security.CodeSource;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses versions of Netty, gRPC and protobuf that cannot work, which a program's build may have chosen. Otherwise a
 * missing class or method would show later, on some other thread. A version that cannot be read, as in a jar that
 * merges all others, is accepted.
 */
public final class DependencyVersions {
    private static final Pattern NETTY = Pattern.compile("(4\\.\\d+)\\.\\d+\\.Final");
    private static final Pattern GRPC = Pattern.compile("1\\.\\d{1,3}\\.\\d{1,3}");

    /** The first version with {@code StatusOr}, which {@link HostResolver} uses. */
    private static final String OLDEST_GRPC = "1.68.1";

    /** The minor version of {@code protoc.version} in the POM. */
    private static final int OLDEST_PROTOBUF = 29;

    /** A class of each jar. */
    private static final Map<String, String> JARS = Map.of(
            "netty-common", "io.netty.util.AsciiString",
            "netty-buffer", "io.netty.buffer.ByteBuf",
            "netty-transport", "io.netty.channel.EventLoop",
            "netty-handler", "io.netty.handler.ssl.ClientAuth",
            "netty-codec-http2", "io.netty.handler.codec.http2.Http2Error",
            "grpc-api", "io.grpc.Status",
            "grpc-core", "io.grpc.internal.TimeProvider",
            "grpc-netty", "io.grpc.netty.NegotiationType");

    private static final Optional<String> PROBLEM = problemWith(found());

    private DependencyVersions() {}

    /**
     * Checks the class path.
     *
     * @throws IllegalStateException with the version that cannot work, and those that can
     */
    public static void check() {
        if (PROBLEM.isPresent()) {
            throw new IllegalStateException(PROBLEM.get());
        }
    }

    private static Map<String, String> found() {
        var versions = new TreeMap<String, String>();
        ClassLoader loader = DependencyVersions.class.getClassLoader();
        for (var jar : JARS.entrySet()) {
            try {
                Class<?> type = Class.forName(jar.getValue(), false, loader);
                String version = type.getPackage().getImplementationVersion();
                CodeSource source = type.getProtectionDomain().getCodeSource();
                if (version != null
                        && source != null
                        && String.valueOf(source.getLocation()).contains(jar.getKey())) {
                    versions.put(jar.getKey(), version);
                }
            } catch (ClassNotFoundException | LinkageError unknown) {
                // Whoever needs this jar will miss it by name.
            }
        }
        try {
            Class<?> runtime = Class.forName("com.google.protobuf.RuntimeVersion", false, loader);
            versions.put(
                    "protobuf-java",
                    runtime.getField("MAJOR").get(null) + "."
                            + runtime.getField("MINOR").get(null));
        } catch (ClassNotFoundException before4) {
            versions.put("protobuf-java", "3");
        } catch (ReflectiveOperationException unknown) {
            // The generated classes check it, too.
        }
        return versions;
    }

    /** @param versions by the name of the jar */
    static Optional<String> problemWith(Map<String, String> versions) {
        String protobuf = versions.getOrDefault("protobuf-java", "");
        if (protobuf.equals("3")
                || (protobuf.startsWith("4.") && Integer.parseInt(protobuf.substring(2)) < OLDEST_PROTOBUF)) {
            return Optional.of(tooOld("protobuf-java", protobuf, "4." + OLDEST_PROTOBUF));
        }
        var nettyJars = new TreeMap<String, String>();
        for (var jar : versions.entrySet()) {
            if (jar.getKey().startsWith("grpc")
                    && GRPC.matcher(jar.getValue()).matches()
                    && Version.parse(jar.getValue()).compareTo(Version.parse(OLDEST_GRPC)) < 0) {
                return Optional.of(tooOld(jar.getKey(), jar.getValue(), OLDEST_GRPC));
            }
            Matcher netty = NETTY.matcher(jar.getValue());
            if (netty.matches()) {
                nettyJars.putIfAbsent(netty.group(1), jar.getKey() + " " + jar.getValue());
            }
        }
        return nettyJars.size() > 1
                ? Optional.of("raft-kv cannot work with " + String.join(" beside ", nettyJars.values())
                        + "; import io.netty:netty-bom in your build, so that all jars of Netty have one version")
                : Optional.empty();
    }

    private static String tooOld(String jar, String found, String oldest) {
        return "raft-kv cannot work with " + jar + " " + found + "; let your build choose " + oldest + " or later";
    }
}
