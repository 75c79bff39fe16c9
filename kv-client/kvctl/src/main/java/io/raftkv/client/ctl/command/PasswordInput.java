package io.raftkv.client.ctl.command;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Asks for passwords: on the terminal without showing them, or otherwise on the standard input, one on each line.
 *
 * @param in the standard input
 */
public record PasswordInput(InputStream in) {

    /** Asks for the password of an existing user. */
    String ask(String user, CommandLine command) {
        return ask("Password of " + user + ": ", console(), command);
    }

    /** Asks for a new password; on the terminal twice, because a typing error would be invisible. */
    public String askForNew(String user, boolean interactive, CommandLine command) {
        var console = interactive ? console() : null;
        var password = ask("Password of " + user + ": ", console, command);
        if (console != null
                && !password.equals(ask("Type password of " + user + " again for confirmation: ", console, command))) {
            throw new ParameterException(command, "the two passwords are different");
        }
        return password;
    }

    private static @Nullable Console console() {
        var console = System.console();
        return console;
    }

    private String ask(String prompt, @Nullable Console console, CommandLine command) {
        char[] typed = console == null ? null : console.readPassword("%s", prompt);
        var password = typed == null ? readLine(command) : new String(typed);
        if (password.isEmpty()) {
            throw new ParameterException(command, "the password is empty");
        }
        return password;
    }

    /** Reads no further than the end of the line, because there may be another password. */
    private String readLine(CommandLine command) {
        var line = new ByteArrayOutputStream();
        try {
            for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
                line.write(next);
            }
        } catch (IOException e) {
            throw new ParameterException(command, "the password cannot be read: " + e.getMessage(), e);
        }
        return line.toString(StandardCharsets.UTF_8).replaceAll("\r$", "");
    }
}
