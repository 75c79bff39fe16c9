package io.raftkv.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.server.auth.Users;
import io.raftkv.server.permissions.Caller;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what users may watch. The user ann may read and write the keys from b to d. */
class WatchRightsTest {
    private static final String DENIED = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

    private final WatchedStore store = new WatchedStore();
    private final WatchedStore.Client ann = store.connect(Caller.of("ann", 100));

    private static String refusal(WatchResponse created) {
        assertThat(created.getCanceled()).isEqualTo(!created.getCancelReason().isEmpty());
        return created.getCancelReason();
    }

    private static String end(WatchedStore.Client client) {
        return client.received().stream()
                .filter(WatchResponse::getCanceled)
                .map(WatchResponse::getCancelReason)
                .findFirst()
                .orElse("");
    }

    /** Known bug GHSA-xg4h-6gfc-h4m8. */
    @Test
    void rightToReadAKeyIsNotEnoughToWatchAllKeysBehindIt() {
        store.apply(Users.usual());

        assertThat(refusal(ann.watch("c", request -> request))).isEmpty();
        assertThat(refusal(ann.watch("b", request -> request.setRangeEnd(ByteString.copyFromUtf8("e")))))
                .isEmpty();
        assertThat(refusal(ann.watch("b", request -> request.setRangeEnd(ByteString.copyFrom(new byte[1])))))
                .isEqualTo(DENIED);
        assertThat(refusal(ann.watch("", request -> request.setRangeEnd(ByteString.copyFrom(new byte[1])))))
                .isEqualTo(DENIED);
        assertThat(refusal(ann.watch("x", request -> request))).isEqualTo(DENIED);
    }

    /** etcd's Go client gets a new token after exactly these texts. */
    @Test
    void clientThatMustLogInIsToldSoInTheWordsOfGo() {
        store.apply(Users.usual());

        assertThat(refusal(store.connect(Caller.UNRECOGNIZED).watch("c", request -> request)))
                .isEqualTo("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
        assertThat(refusal(store.connect(Caller.of("ann", 1)).watch("c", request -> request)))
                .isEqualTo("rpc error: code = InvalidArgument desc = etcdserver: revision of auth store is old");
        assertThat(refusal(store.connect(Caller.ANONYMOUS).watch("c", request -> request)))
                .isEqualTo("rpc error: code = InvalidArgument desc = etcdserver: user name is empty");
    }

    @Test
    void watchWithoutEventsEndsWhenItsRightIsTakenAway() {
        store.apply(Users.usual());
        ann.watch("c", request -> request);
        store.apply(List.of(Users.add("bob")));
        store.serve();
        assertThat(end(ann)).isEmpty();

        store.apply(List.of(Users.revoke("ann", "writer")));
        store.serve();
        assertThat(end(ann)).isEqualTo(DENIED);
    }

    /** The loop of the watches may run only after both. */
    @Test
    void nothingWrittenAfterTheRightWasTakenAwayIsSent() {
        store.apply(Users.usual());
        ann.watch("c", request -> request);
        store.apply(List.of(Users.revoke("ann", "writer")));
        store.put("c", "secret");
        store.serve();

        assertThat(ann.received())
                .allSatisfy(response -> assertThat(response.getEventsCount()).isZero());
    }

    @Test
    void slowWatchGetsNoMoreOfTheHistoryAfterItsRightWasTakenAway() {
        store.put("c", "1");
        store.apply(Users.usual());
        ann.readOnly(1);
        ann.watch("c", request -> request.setStartRevision(1));
        store.apply(List.of(Users.revoke("ann", "writer")));
        ann.readOn();

        assertThat(ann.received())
                .allSatisfy(response -> assertThat(response.getEventsCount()).isZero());
    }

    @Test
    void watchesOfClientsWithoutUsersEndWhenUsersAreRequired() {
        var anybody = store.connect(Caller.ANONYMOUS);
        anybody.watch("c", request -> request);
        store.apply(Users.usual());
        store.serve();

        assertThat(end(anybody)).endsWith("user name is empty");
    }
}
