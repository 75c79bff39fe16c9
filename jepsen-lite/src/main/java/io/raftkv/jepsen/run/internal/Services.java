package io.raftkv.jepsen.run.internal;

import java.util.ServiceLoader;

/** Finds the implementations that the tester's jar names in {@code META-INF/services}. */
public final class Services {

    private Services() {}

    /** A new instance. Throws an {@link IllegalStateException} if none is named, because checks would be skipped otherwise. */
    public static <S> S load(Class<S> type) {
        return ServiceLoader.load(type, type.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "META-INF/services/" + type.getName() + " is missing: keep it when you repackage jepsen-lite"));
    }
}
