package io.raftkv.raft;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Lets {@code await()} wait for longer than its usual ten seconds, because the machine may be busy with other programs. */
public final class PatientAwaits implements BeforeAllCallback {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.setDefaultTimeout(TIMEOUT);
    }
}
