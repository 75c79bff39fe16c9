package io.raftkv.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberFileTest {

    private static final ClusterIdentity FOUNDER = new ClusterIdentity(
            0xc1L,
            -1,
            "n 1: \"odd\"",
            ClusterIdentity.Origin.FOUNDER,
            "null",
            List.of(
                    member(0xa1L, "n2", "http://10.0.0.1:2380", "http://[::1]:2380"),
                    member(-1, "n 1: \"odd\"", "http://a:1")));

    @TempDir
    Path directory;

    @Test
    void whatIsWrittenIsRead() {
        var content = new MemberFile.Content(FOUNDER, MemberFile.Progress.STARTED);

        file().write(content);

        assertThat(file().read()).isEqualTo(content);
    }

    @Test
    void aLaterStateReplacesTheFormer() {
        file().write(new MemberFile.Content(FOUNDER, MemberFile.Progress.ENLISTED));
        file().write(new MemberFile.Content(FOUNDER, MemberFile.Progress.STARTED));

        assertThat(Objects.requireNonNull(file().read()).progress()).isEqualTo(MemberFile.Progress.STARTED);
    }

    @Test
    void aDirectoryWithoutTheFileSaysNothing() {
        assertThat(file().read()).isNull();
    }

    @Test
    void theDirectoryOfAnEtcdIsRefused() throws IOException {
        Files.createDirectories(directory.resolve("data").resolve("member").resolve("snap"));

        assertThatThrownBy(() -> file().read())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("has the data of an etcd");
    }

    /** With a wrong digit in its id, the server would be another member. */
    @Test
    void everyFlippedBitIsNoticed() throws IOException {
        file().write(new MemberFile.Content(FOUNDER, MemberFile.Progress.STARTED));
        var path = directory.resolve("data").resolve("member");
        var bytes = Files.readAllBytes(path);
        for (int i = 0; i < bytes.length; i++) {
            var flipped = bytes.clone();
            flipped[i] ^= 1;
            Files.write(path, flipped);
            assertThatThrownBy(() -> file().read())
                    .as("byte %d", i)
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining(path.toString())
                    .hasMessageContaining("--rebuild-from-peers");
        }
    }

    @Test
    void aFileThatEndsEarlyIsNoticed() throws IOException {
        file().write(new MemberFile.Content(FOUNDER, MemberFile.Progress.STARTED));
        var path = directory.resolve("data").resolve("member");
        var bytes = Files.readString(path);
        for (int length : List.of(0, 10, bytes.length() - 1)) {
            Files.writeString(path, bytes.substring(0, length));
            assertThatThrownBy(() -> file().read()).isInstanceOf(StartRefusedException.class);
        }
    }

    /** If the server took the file for damaged, it would advise to rebuild the member, and good data would be lost. */
    @Test
    void aLaterFormatIsRefusedByName() throws IOException {
        file().write(new MemberFile.Content(FOUNDER, MemberFile.Progress.STARTED));
        var path = directory.resolve("data").resolve("member");
        var text = Files.readString(path)
                .replace("\"format\": !!int \"1\"", "\"format\": !!int \"7\"\n\"new\": \"field\"");
        Files.writeString(path, MemberFile.withChecksum(text.substring(0, text.lastIndexOf("# checksum"))));

        assertThatThrownBy(() -> file().read())
                .isInstanceOf(StartRefusedException.class)
                .hasMessage("file " + path + " has format version 7, but this release knows only versions up to 1:"
                        + " start the release that wrote it, or a later one");
    }

    private MemberFile file() {
        return new MemberFile(directory.resolve("data"));
    }

    private static ClusterMember member(long id, String name, String... peerUrls) {
        return new ClusterMember(id, name, List.of(peerUrls), List.of(), ClusterMember.Role.VOTER);
    }
}
