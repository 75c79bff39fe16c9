package io.raftkv.common.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Certificate reloading: a value that is built from TLS files, and rebuilt when they change. If the new files cannot be
 * used, this is logged, and the old value stays in use. A valid certificate also stays in use if the new one has
 * expired or is not valid yet. The other files take effect whatever is wrong with the certificate. Checks the files before each use; compared with a TLS handshake, this is cheap.
 * Thread-safe.
 *
 * @param <T> the type of the value, which must be immutable
 */
public final class Renewed<T> implements Supplier<T> {

    private static final Logger log = LoggerFactory.getLogger(Renewed.class);

    /** Identifies the version of a file, to detect changes. */
    private record Version(FileTime modified, long bytes) {

        private static final Version MISSING = new Version(FileTime.fromMillis(0), -1);

        static Version of(Path file) {
            try {
                return new Version(Files.getLastModifiedTime(file), Files.size(file));
            } catch (IOException e) {
                return MISSING;
            }
        }
    }

    private final List<Path> files;

    /** Reads the certificate and its key; returns null if the value does not depend on them. */
    private final Supplier<@Nullable Identity> identities;

    private final Function<@Nullable Identity, T> maker;
    private final InstantSource clock;
    private List<Version> versions;
    private @Nullable Identity identity;
    private T current;

    /** When to read the files again even if they have not changed, because their certificate will be valid then. */
    private Instant validLater = Instant.MAX;

    /**
     * Reads the files, and later uses all renewed files that can be read, even with an expired certificate.
     *
     * @param files all files that {@code reader} reads, the certificate first
     * @param reader reads them, and throws {@link IllegalArgumentException} if they cannot be used
     * @throws IllegalArgumentException if they cannot be used
     */
    public Renewed(List<Path> files, Supplier<T> reader) {
        this(files, () -> null, _ -> reader.get(), InstantSource.system());
    }

    /**
     * Reads the files.
     *
     * @param others all other files that {@code maker} reads
     * @param maker makes the value for a certificate, and throws {@link IllegalArgumentException} if that is not possible
     * @throws IllegalArgumentException if the files cannot be used
     */
    public Renewed(PemFile certificate, PemFile privateKey, List<Path> others, Function<Identity, T> maker) {
        this(certificate, privateKey, others, maker, InstantSource.system());
    }

    /** The same with another clock. */
    Renewed(
            PemFile certificate,
            PemFile privateKey,
            List<Path> others,
            Function<Identity, T> maker,
            InstantSource clock) {
        this(
                Stream.concat(Stream.of(certificate.path(), privateKey.path()), others.stream())
                        .toList(),
                () -> Identity.read(certificate, privateKey),
                identity -> maker.apply(Objects.requireNonNull(identity)),
                clock);
    }

    private Renewed(
            List<Path> files,
            Supplier<@Nullable Identity> identities,
            Function<@Nullable Identity, T> maker,
            InstantSource clock) {
        this.files = List.copyOf(files);
        this.identities = identities;
        this.maker = maker;
        this.clock = clock;
        versions = versions(this.files);
        identity = identities.get();
        current = maker.apply(identity);
    }

    @Override
    public synchronized T get() {
        var now = clock.instant();
        var versionsNow = versions(files);
        if (!versionsNow.equals(versions) || !now.isBefore(validLater)) {
            // Updated even if the files cannot be used, so that they are tried again only after another change.
            versions = versionsNow;
            validLater = Instant.MAX;
            try {
                renew(now);
            } catch (IllegalArgumentException e) {
                log.warn("cannot use renewed TLS files, still using the old ones reason=\"{}\"", e.getMessage());
            }
        }
        return current;
    }

    private void renew(Instant now) {
        Identity renewed;
        try {
            renewed = identities.get();
        } catch (IllegalArgumentException unusable) {
            // A revocation must not wait for the second half of a renewal.
            current = maker.apply(identity);
            throw unusable;
        }
        if (renewed != null && !renewed.isValidAt(now) && identity != null && identity.isValidAt(now)) {
            // The other files may have changed as well, for example because a client's certificate was revoked.
            current = maker.apply(identity);
            boolean hasExpired = now.isAfter(renewed.validUntil());
            validLater = hasExpired ? Instant.MAX : renewed.validFrom();
            log.warn(
                    "not using the renewed certificate, still using the old one reason=\"{} {}\"",
                    files.getFirst(),
                    hasExpired ? "expired on " + renewed.validUntil() : "is not valid before " + renewed.validFrom());
            return;
        }
        current = maker.apply(renewed);
        identity = renewed;
        log.info(
                "using renewed TLS files certificate={} validUntil={}",
                files.getFirst(),
                renewed == null ? "unknown" : renewed.validUntil());
    }

    private static List<Version> versions(List<Path> files) {
        return files.stream().map(Version::of).toList();
    }
}
