package io.raftkv.server.observe;

import io.raftkv.client.internal.Commit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** The version of this program, and the version of etcd's API that it supports. */
public final class Version implements IVersionProvider {

    /** The version of etcd's API. Clients use it to find out which features a server has. */
    public static final String API = "3.7.0";

    private static final String RESOURCE = "version.properties";

    /** This program's version, as set by the build. */
    public static String own() {
        var properties = new Properties();
        try (var resource = Version.class.getResourceAsStream(RESOURCE)) {
            if (resource == null) {
                throw new IllegalStateException(RESOURCE + " is missing from this build; build again");
            }
            properties.load(resource);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return properties.getProperty("version");
    }

    @Override
    public String[] getVersion() {
        return new String[] {
            "raft-kv " + own() + ", etcd API " + API, "commit " + Commit.id(), "build " + Commit.buildNumber()
        };
    }
}
