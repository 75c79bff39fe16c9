package io.raftkv.server.api.json;

import java.util.Optional;

/** Tells tests in other packages which calls can be made with JSON. */
public final class JsonPaths {

    private JsonPaths() {}

    /** The path of the method with this full name; empty if it has none. */
    public static Optional<String> of(String method) {
        return JsonMethods.PATHS
                .lines()
                .map(line -> line.split(" +"))
                .filter(words -> method.equals(words[0] + "/" + words[1]))
                .map(words -> "/v3/" + words[2])
                .findFirst();
    }
}
