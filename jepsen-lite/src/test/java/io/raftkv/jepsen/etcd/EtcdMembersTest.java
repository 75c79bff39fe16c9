package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Header;
import io.raftkv.client.Member;
import io.raftkv.client.MemberStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EtcdMembersTest {
    @Test
    void aDisagreementIsDescribedWithTheNamesOfTheServers() {
        var statuses = Map.of(1L, status(11, 11), 2L, status(12, 11), 3L, status(13, 0));

        assertThat(EtcdMembers.describe(List.of(1L, 2L, 3L, 4L), statuses).split("; "))
                .containsExactly(
                        "S1 leads in term 2, and has applied 8 of 9 entries",
                        "S2 follows S1 in term 2, and has applied 8 of 9 entries",
                        "S3 follows no leader in term 2, and has applied 8 of 9 entries",
                        "S4 does not answer");
    }

    private static MemberStatus status(long member, long leader) {
        return new MemberStatus(
                new Header(1, member, 1, 2), "", 0, 0, leader, 2, 9, 8, Member.Role.VOTER, List.of(), "", 0, "");
    }
}
