package io.raftkv.client.ctl.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeclarationFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        `# only a comment`                                     | declares nothing
        users:                                                 | line 1: users must be a list; write []
        user: []                                               | has no field 'user', only members,
        {auth: true, auth: false}                              | has auth twice
        users: [{name: a}, {name: a}]                          | name 'a' occurs twice
        users: [{name: \u201Ca\u201D}]                         | curly quotation mark
        users: [{name: a, password-file: absent}]              | absent does not exist
        {auth: true, users: [{name: ann}]}                     | nobody could log in
        {roles: [], users: [{name: a, roles: [b]}]}            | the role 'b', which the file does not declare
        roles: [{name: a, permissions: [{type: read}]}]        | needs one of key,
        members: [{name: a, peer-urls: ['a:2380']}]            | must be a URL such as
        users: [{name: !!binary /w==}]                         | has the tag !!binary
        users: [{name: !secret ann}]                           | has the tag !secret
        members: []                                            | needs a member that is not a learner
        quota-backend-bytes: 8GiB                              | without a unit
        users: [                                               | not valid YAML
        """)
    void mistakeIsNamedInOneLine(String text, String expected) {
        assertThatThrownBy(() -> new DeclarationFile(directory).parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .message()
                .contains(expected)
                .hasLineCount(1);
    }

    @Test
    void emptyDocumentsAreIgnoredButNoSecondOne() {
        var file = new DeclarationFile(directory);

        assertThat(file.parse("---\n# generated\n---\nusers: [{name: a}]\n---\n")
                        .users())
                .containsOnlyKeys("a");
        assertThatThrownBy(() -> file.parse("users: []\n---\nroles: []\n"))
                .hasMessageContaining("line 3: expected a single document");
    }

    @Test
    void namesStayAsTheyWereTyped() {
        assertThat(new DeclarationFile(directory)
                        .parse("users: [{name: no}, {name: 007}]")
                        .users())
                .containsOnlyKeys("no", "007");
    }

    @Test
    void fileFromWindowsDeclaresTheSame() throws IOException {
        String text = "users:\n  - name: zo\u00EB\n    password-file: secret\n";
        Files.writeString(directory.resolve("secret"), "p");
        var clean = new DeclarationFile(directory).parse(text);

        Files.writeString(directory.resolve("secret"), "\uFEFFp\r\n");
        Path file = Files.writeString(directory.resolve("c.yaml"), text.replace("\n", "\r\n"), StandardCharsets.UTF_16);

        assertThat(DeclarationFile.read(file)).isEqualTo(clean);
    }
}
