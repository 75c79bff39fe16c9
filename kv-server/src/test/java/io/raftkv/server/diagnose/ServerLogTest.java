package io.raftkv.server.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerLogTest {
    private static final String STARTED = line("INFO", "server started name=n1");
    private static final String SWAPPED =
            "kv-server: data directory d belongs to member 1 (n2) of cluster 3, not to n1, token t; check --data-dir";
    private static final String FULL = line("WARN", "refusing writes, except those that free space: the disk is full");

    @Test
    void theLatestRefusalCountsWhateverItsPrefixIs() {
        assertThat(problems("kv-server: port 2379 is in use", "Jan 01 10:00:00 host kv-server[7]: " + SWAPPED))
                .containsExactly(Problem.WRONG_DIRECTORY);
        assertThat(problems(SWAPPED, "kv-server: port 2379 is in use")).containsExactly(Problem.SERVER_FAILED);
        assertThat(problems("Terminating due to java.lang.OutOfMemoryError: Java heap space"))
                .containsExactly(Problem.SERVER_FAILED);
    }

    @Test
    void aSuccessfulStartEndsAllProblemsExceptThoseOfItsOwnCertificates() {
        var expired = line("WARN", "the certificate c (--cert-file) expired on 2020-01-01 and is refused");

        assertThat(problems(SWAPPED, FULL, expired, STARTED)).containsExactly(Problem.CERTIFICATE_INVALID);
        assertThat(problems(expired.replace("2030", "2029"), STARTED)).isEmpty();
    }

    @Test
    void aCertificateThatIsNotValidYetPointsToTheClock() {
        var log = new ServerLog("n1.log");
        log.read(line("WARN", "the certificate c (--cert-file) is not valid before 2031-01-01 and is refused"));

        assertThat(log.findings()).singleElement().asString().contains("check the clocks");
    }

    @Test
    void aFailureDuringTheStartIsReportedAlthoughTheStartIsLoggedAfterIt() {
        var cause = "cause=asked to delete entries from 6, but they are committed up to 10";

        assertThat(problems(
                        line("ERROR", "node failed and no longer answers requests " + cause),
                        STARTED,
                        line("ERROR", "server stops because it has failed " + cause)))
                .containsExactly(Problem.WRITES_LOST);
    }

    @Test
    void aProblemWhoseEndIsLoggedIsNotReported() {
        var lost = line("WARN", "cannot reach peer, will keep trying peer=%s lane=CONSENSUS");

        assertThat(problems(
                        STARTED,
                        FULL,
                        line("INFO", "lost the leader"),
                        lost.formatted("a"),
                        lost.formatted("b"),
                        line("INFO", "connected to peer peer=a lane=CONSENSUS"),
                        line("INFO", "found the leader"),
                        line("INFO", "disk has room again, accepting writes")))
                .containsExactly(Problem.MEMBER_DOWN);
    }

    @Test
    void aMemberThatHasLostEntriesIsReportedUntilItIsReplaced() {
        var lost =
                line("WARN", "a member has lost entries that it had acknowledged, because it runs with peer=a has=3");

        assertThat(problems(STARTED, lost)).containsExactly(Problem.DATA_LOST);
        assertThat(problems(STARTED, lost, line("INFO", "peer removed peer=a"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            store has reached its quota, the keyspace events refuses puts: raise the quota | ALARM
            a replica cannot run, and is replaced if its keyspace has a majority           | KEYSPACE_DEGRADED
            losing lines of the audit log; requests are still served                       | SERVER_ERROR
            """)
    void troubleOutsideTheFirstKeyspaceIsReported(String warning, Problem problem) {
        assertThat(problems(STARTED, line("WARN", warning))).containsExactly(problem);
    }

    @Test
    void aReplicaThatIsGivenUpDuringTheStartDoesNotCondemnTheMember() {
        var warning = line("WARN", "giving up a damaged replica, which must be replaced cause=see 'A damaged member'");

        assertThat(problems(warning, STARTED)).containsExactly(Problem.KEYSPACE_DEGRADED);
    }

    @Test
    void unusableTlsFilesAreReported() {
        var warning = line("WARN", "fix the TLS files before this server or a peer restarts");

        assertThat(problems(STARTED, warning)).containsExactly(Problem.TLS_FILES_UNUSABLE);
    }

    @Test
    void aMemberThatWasRemovedIsNotMissed() {
        assertThat(problems(
                        STARTED,
                        line("WARN", "lost connection to peer peer=a lane=consensus"),
                        line("INFO", "peer removed peer=a")))
                .isEmpty();
    }

    @Test
    void neitherTheStartScriptNorQuotedTextIsAProblem() {
        assertThat(problems(
                        STARTED,
                        "kv-server: preparing for the first start, which takes about 15 s",
                        "{\"key\":\" " + SWAPPED + "\"}",
                        "{\"key\":\"" + FULL + "\"}",
                        line("WARN", "slow request key=\"No space left on device, 'A damaged member'\"")))
                .isEmpty();
    }

    @Test
    void aFileThatIsNoLogIsNotHealthy() {
        assertThat(problems("-- No entries --")).containsExactly(Problem.NO_ANSWER);
    }

    @Test
    void aDiskIsStalledUntilItHasCaughtUp() {
        var stalled = line("WARN", "disk is stalled: it has not finished the fsync of entries");

        assertThat(problems(STARTED, stalled)).containsExactly(Problem.SLOW_DISK);
        assertThat(problems(STARTED, stalled, line("INFO", "disk has caught up directory=d")))
                .isEmpty();
    }

    /** Rewording a message must not blind the diagnosis. The phrases are the patterns of the rules, and the beginnings of ends. */
    @Test
    void everyPhraseThatItLooksForIsStillLogged() throws IOException {
        Path own = Path.of("src/main/java/io/raftkv/server/diagnose/ServerLog.java");
        var sources = new StringBuilder("No space left on device; OutOfMemoryError"); // the system's words
        for (String root : List.of("src/main/java", "../raft-core/src/main/java")) {
            try (var files = Files.walk(Path.of(root))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    sources.append(file.equals(own) ? "" : joined(file));
                }
            }
        }
        String text = sources.toString()
                .replace("store has reached {}", "store has reached its quota; store has reached --quota-backend-bytes")
                .replace("now {} server=", "now leader")
                .toLowerCase(Locale.ROOT);

        List<String> phrases = Pattern.compile("(?:Problem\\.\\w+,\\s+|startsWith\\()\"(.+?)\"")
                .matcher(joined(own))
                .results()
                .flatMap(found -> Stream.of(found.group(1).split("\\\\\\\\.\\+|\\.\\*|\\?!|cause=|[|()^]")))
                .map(phrase -> phrase.strip().toLowerCase(Locale.ROOT))
                .toList();

        assertThat(phrases).contains("disk is stalled", "disk has caught up");
        assertThat(phrases.stream().filter(phrase -> !text.contains(phrase))).isEmpty();
        assertThat(joined(Path.of("src/main/java/io/raftkv/server/KvServerMain.java")))
                .as("the last line of a log")
                .contains("\"stopped\"");
    }

    /** The text of a source file without its comments, in which the parts of a long string are joined. */
    private static String joined(Path source) throws IOException {
        return Files.readString(source)
                .replaceAll("(?m)^\\s*(/\\*|\\*|//).*$", "")
                .replaceAll("\"\\s+\\+ \"", "");
    }

    private static String line(String level, String message) {
        return "2030-01-01T00:00:00.000Z %-5s Part - %s".formatted(level, message);
    }

    private static List<Problem> problems(String... lines) {
        var log = new ServerLog("n1.log");
        List.of(lines).forEach(log::read);
        return log.findings().stream().map(Finding::problem).toList();
    }
}
