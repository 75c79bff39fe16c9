package io.raftkv.client.ctl.command;

import io.raftkv.client.TlsConfig;
import io.raftkv.client.TlsConfig.ServerCheck;
import io.raftkv.common.ShellWords;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The options for TLS, with etcdctl's names. */
final class TlsArguments {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            defaultValue = "${env:RAFTKV_CACERT}",
            description = "Use TLS, and trust servers whose certificates these CAs have signed (PEM).")
    private @Nullable Path trustedCa;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            defaultValue = "${env:RAFTKV_CERT}",
            description = "The client's certificate, for servers that require one (PEM).")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            defaultValue = "${env:RAFTKV_KEY}",
            description = "The private key of that certificate (PEM, without a password).")
    private @Nullable Path privateKey;

    @Option(
            names = "--insecure-skip-tls-verify",
            scope = ScopeType.INHERIT,
            description = "Use TLS, but do not check the servers' certificates. For tests only.")
    private boolean isUnchecked;

    @Option(
            names = "--insecure-transport",
            paramLabel = "BOOLEAN",
            arity = "0..1",
            fallbackValue = "true",
            defaultValue = "true",
            scope = ScopeType.INHERIT,
            description = "With 'false', use TLS even without one of these options and without https:// endpoints."
                    + " Default: true")
    private boolean isPlaintextAllowed = true;

    /** The settings, or nothing if only {@code https://} endpoints use TLS. */
    Optional<TlsConfig> config() {
        if ((certificate == null) != (privateKey == null)) {
            throw new ParameterException(command.commandLine(), "--cert and --key must be used together");
        }
        if (trustedCa == null && certificate == null && !isUnchecked && isPlaintextAllowed) {
            return Optional.empty();
        }
        var config = new TlsConfig(
                Optional.ofNullable(trustedCa), Optional.empty(), isUnchecked ? ServerCheck.OFF : ServerCheck.ON);
        return Optional.of(
                certificate == null || privateKey == null ? config : config.identity(certificate, privateKey));
    }

    /** These options as they would be typed, each after a space. */
    String text() {
        return (trustedCa == null ? "" : ShellWords.option("--cacert", trustedCa))
                + (certificate == null ? "" : ShellWords.option("--cert", certificate))
                + (privateKey == null ? "" : ShellWords.option("--key", privateKey))
                + (isUnchecked ? " --insecure-skip-tls-verify" : "")
                + (isPlaintextAllowed ? "" : " --insecure-transport=false");
    }

    /** Invalid usage because of a file that cannot be used. */
    ParameterException refused(IllegalArgumentException unusable) {
        return new ParameterException(command.commandLine(), String.valueOf(unusable.getMessage()), unusable);
    }
}
