package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Finds certificates of servers that are not valid, expire soon, or were renewed badly. */
record Certificates(ClusterFacts facts, Consumer<Finding> findings) {
    private static final Duration SOON = Duration.ofDays(14);

    void check() {
        facts.certificates().forEach((endpoint, validity) -> {
            var owner = facts.name(endpoint);
            if (facts.now().isBefore(validity.from())) {
                findings.accept(new Finding(
                        Problem.CERTIFICATE_INVALID,
                        "the certificate that " + owner + " shows to clients is not valid before " + validity.from(),
                        "check the clocks of this machine and of the one that signed the certificate"));
            }
            checkExpiry(owner, "client", validity.until(), soon(validity));
        });
        for (var server : facts.servers()) {
            checkFiles(server);
            for (var file : server.metrics().all("raftkv_certificate_expiry_timestamp_seconds")) {
                var port = file.label("port");
                var until = time(file.value());
                double from = server.metrics().where("port", port).value("raftkv_certificate_start_timestamp_seconds");
                checkExpiry(facts.name(server), port, until, soon(new ClusterFacts.Validity(time(from), until)));
            }
        }
    }

    private void checkFiles(ServerFacts server) {
        for (var files : server.metrics().all("raftkv_tls_files_usable")) {
            if (files.value() == 0) {
                findings.accept(new Finding(
                        Problem.TLS_FILES_UNUSABLE,
                        facts.name(server) + " has TLS files for its " + files.label("port")
                                + " port that would fail at a restart",
                        "within a minute, its log says which file and why; restart no member until that is fixed"));
            }
        }
    }

    private static Instant time(double seconds) {
        return Instant.ofEpochMilli((long) (seconds * 1000));
    }

    /** Programs renew short-lived certificates when a third of the time is left. */
    private static Duration soon(ClusterFacts.Validity validity) {
        return Collections.min(List.of(
                SOON, Duration.between(validity.from(), validity.until()).dividedBy(4)));
    }

    private void checkExpiry(String owner, String port, Instant until, Duration soon) {
        boolean isPeer = port.equals("peer");
        var certificate = "the certificate that " + owner + " shows to " + (isPeer ? "other members" : "clients");
        var remedy = "sign a new one, and replace the files of "
                + (isPeer ? "--peer-cert-file and --peer-key-file" : "--cert-file and --key-file")
                + "; the server needs no restart. If the certificate has another date, renew the CA that has signed it";
        if (facts.now().isAfter(until)) {
            findings.accept(new Finding(Problem.CERTIFICATE_INVALID, certificate + " expired on " + until, remedy));
        } else if (facts.now().plus(soon).isAfter(until)) {
            findings.accept(new Finding(Problem.CERTIFICATE_EXPIRES, certificate + " expires on " + until, remedy));
        }
    }
}
