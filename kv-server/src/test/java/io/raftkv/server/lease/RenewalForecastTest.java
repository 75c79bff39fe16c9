package io.raftkv.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.etcdserverpb.AuthRoleAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.Requests;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.JudgeLeases;
import io.raftkv.server.proto.LeaseJudgement;
import io.raftkv.server.proto.RenewLeases;
import io.raftkv.server.proto.RenewLeasesAnswer;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RenewalForecastTest {
    private static final List<Long> IDS = List.of(1L, 2L, 3L);
    private static final Caller USER = Caller.of("user", Long.MAX_VALUE);

    private MvccStore store;

    @Test
    void whatIsForecastHappensWhateverEntriesComeBefore() throws KvException {
        int forecasts = 0;
        for (int seed = 0; seed < 1_000; seed++) {
            var random = new SplittableRandom(seed);
            begin(random.nextBoolean());
            var forecast = new RenewalForecast(store, USER, IDS);
            for (int left = random.nextInt(8); left > 0; left--) {
                var request = (random.nextBoolean() ? USER : Caller.MEMBER)
                        .sign(any(random).build());
                apply(request);
                forecast.follow(request, store.state().appliedIndex());
            }
            var answer = apply(USER.sign(renewal(IDS).build())).answer(RenewLeasesAnswer.class);
            for (var lease : forecast.renewed()) {
                assertThat(answer.getDeniedList()).as("seed %d", seed).doesNotContain(lease.id());
                assertThat(answer.getTtls(IDS.indexOf(lease.id())))
                        .as("seed %d", seed)
                        .isEqualTo(lease.ttlSeconds());
                forecasts++;
            }
        }
        assertThat(forecasts).isGreaterThan(1_000);
    }

    @Test
    void leaseWithAForbiddenKeyIsNotForecast() {
        begin(true);
        apply(Caller.MEMBER.sign(
                request().setPut(Requests.put("other", "").setLease(1)).build()));

        assertThat(new RenewalForecast(store, USER, List.of(1L)).renewed()).isEmpty();
    }

    @Test
    void renewalByAnotherUserMayBeDeniedAndSoPreventsNoExpiry() {
        begin(true);
        var forecast = new RenewalForecast(store, USER, List.of(1L));

        forecast.follow(Caller.of("stranger", 1).sign(renewal(IDS).build()), 100);
        forecast.follow(expiry(1, store.leases().find(1).renewedAt()).build(), 101);

        assertThat(forecast.renewed()).isEmpty();
    }

    @Test
    void aLeaderThatHasMissedAnEarlierRenewalCausesNoDoubt() {
        begin(false);
        var forecast = new RenewalForecast(store, USER, List.of(1L));
        forecast.follow(renewal(IDS).build(), 100);
        forecast.follow(expiry(1, store.leases().find(1).renewedAt()).build(), 101);

        assertThat(forecast.renewed()).hasSize(1);
    }

    private InternalRequest.Builder any(SplittableRandom random) {
        long id = IDS.get(random.nextInt(IDS.size()));
        var lease = store.leases().find(id);
        var put = Requests.put(random.nextBoolean() ? "own" : "other", "").setLease(id);
        return switch (random.nextInt(9)) {
            case 0 -> request().setRevokeLease(LeaseRevokeRequest.newBuilder().setID(id));
            case 1 ->
                request().setGrantLease(LeaseGrantRequest.newBuilder().setID(id).setTTL(5));
            case 2 -> expiry(id, lease == null || random.nextBoolean() ? id : lease.renewedAt());
            case 3 -> request().setPut(put);
            case 4 -> request().setTxn(Requests.txn(Requests.op(Requests.txn(Requests.op(put)))));
            case 5 -> request().setDeleteRange(Requests.delete("a", "z"));
            case 6 ->
                request()
                        .setUserRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                                .setName("user")
                                .setRole("user"));
            default -> renewal(List.of(id));
        };
    }

    private void begin(boolean withUsers) {
        store = new MvccStore(new MemoryStore());
        IDS.forEach(id -> apply(request()
                .setGrantLease(LeaseGrantRequest.newBuilder().setID(id).setTTL(60))
                .build()));
        for (String name : List.of("root", "user")) {
            apply(request()
                    .setUserAdd(AuthUserAddRequest.newBuilder().setName(name))
                    .build());
            apply(request()
                    .setRoleAdd(AuthRoleAddRequest.newBuilder().setName(name))
                    .build());
            apply(request()
                    .setUserGrantRole(
                            AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name))
                    .build());
        }
        var own = Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(ByteString.copyFromUtf8("own"));
        apply(request()
                .setRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("user")
                        .setPerm(own))
                .build());
        if (withUsers) {
            var enable = request();
            enable.getAuthEnableBuilder();
            apply(enable.build());
        }
        assertThat(store.auth().isEnabled()).isEqualTo(withUsers);
    }

    private static InternalRequest.Builder request() {
        return InternalRequest.newBuilder();
    }

    private static InternalRequest.Builder renewal(List<Long> ids) {
        return request().setRenewLeases(RenewLeases.newBuilder().addAllIds(ids));
    }

    private static InternalRequest.Builder expiry(long id, long renewedAt) {
        return request()
                .setJudgeLeases(JudgeLeases.newBuilder()
                        .addLeases(LeaseJudgement.newBuilder().setId(id).setRenewedAt(renewedAt)));
    }

    private KvResult apply(InternalRequest request) {
        var entry = new LogEntry(
                store.state().appliedIndex() + 1,
                1,
                EntryType.COMMAND,
                0,
                0,
                request.toByteString().asReadOnlyByteBuffer());
        return new KvStateMachine(store, new SplittableRandom(0))
                .apply(List.of(entry))
                .getFirst();
    }
}
