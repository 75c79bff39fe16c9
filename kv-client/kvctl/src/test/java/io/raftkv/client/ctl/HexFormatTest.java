package io.raftkv.client.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Header;
import io.raftkv.client.LeaseListResult;
import io.raftkv.client.Member;
import io.raftkv.client.MemberAddResult;
import io.raftkv.client.MemberList;
import io.raftkv.client.ctl.format.ByteFormat;
import io.raftkv.client.ctl.format.FieldsFormat;
import io.raftkv.client.ctl.format.JsonFormat;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The output with {@code --hex}. The expected text is that of etcdctl 3.7 for the same data. */
class HexFormatTest {
    private static final Header HEADER = new Header(0xf98fc32898aca24cL, 0x48fdd21f983838d4L, 0, 2);
    private static final Member MEMBER = new Member(
            0x48fdd21f983838d4L, "n1", List.of("http://a:2380"), List.of("http://a:2379"), Member.Role.VOTER);
    private static final String JSON_HEADER =
            "{\"header\":{\"cluster_id\":\"f98fc32898aca24c\",\"member_id\":\"48fdd21f983838d4\",\"raft_term\":2},";
    private static final String JSON_MEMBER = "{\"ID\":\"48fdd21f983838d4\",\"name\":\"n1\","
            + "\"peerURLs\":[\"http://a:2380\"],\"clientURLs\":[\"http://a:2379\"]}";

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

    @Test
    void idsOfMembersAreTextInJsonBecauseOtherProgramsWouldRoundTheNumbers() {
        var json = new JsonFormat(out, ByteFormat.HEX);
        json.members(new MemberList(HEADER, List.of(MEMBER)));
        json.added(new MemberAddResult(HEADER, MEMBER, List.of(MEMBER)), "n1");

        assertThat(printed())
                .isEqualTo(JSON_HEADER + "\"members\":[" + JSON_MEMBER + "]}\n" + JSON_HEADER + "\"member\":"
                        + JSON_MEMBER + ",\"members\":[" + JSON_MEMBER + "]}\n");
    }

    @Test
    void idsOfLeasesHaveSixteenDigitsInFields() {
        new FieldsFormat(out, ByteFormat.HEX).leases(new LeaseListResult(HEADER, List.of(0x0a8257079fa1bc0cL)));

        assertThat(printed()).endsWith("\"ID\" : 0a8257079fa1bc0c\n");
    }

    private String printed() {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
