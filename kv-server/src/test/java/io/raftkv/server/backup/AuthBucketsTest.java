package io.raftkv.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.authpb.Role;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AuthBucketsTest {

    @Test
    void permissionThatAllowsNothingInEtcdIsNotRestored() throws IOException {
        var useless = Permission.newBuilder()
                .setRangeEnd(ByteString.copyFromUtf8("\0"))
                .build();
        var useful = useless.toBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        var role = Role.newBuilder()
                .addKeyPermission(useless)
                .addKeyPermission(useful)
                .build();

        var restored = AuthBuckets.read(Map.of(), Map.of(), Map.of("r", role.toByteArray()), 1);

        assertThat(restored.roles().get("r").getKeyPermissionList()).containsExactly(useful);
    }
}
