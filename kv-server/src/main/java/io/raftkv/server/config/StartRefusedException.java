package io.raftkv.server.config;

import io.raftkv.client.internal.ControlCharacters;
import org.jspecify.annotations.Nullable;

/**
 * The server cannot start: its configuration is invalid, or it cannot use a port or its data directory. The message is
 * one line for the operator that names the flag and the value and says how to fix them.
 */
public final class StartRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** A refusal without a cause. */
    public StartRefusedException(String message) {
        super(message);
    }

    /** A refusal with its cause, if known. */
    public StartRefusedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** The message for a terminal, which would hide a control character in a value that it quotes. */
    public String line() {
        var message = String.valueOf(getMessage());
        return ControlCharacters.escape(message)
                + (message.contains("\r") ? "; \\x0d is a carriage return: save the settings with LF line ends" : "");
    }
}
