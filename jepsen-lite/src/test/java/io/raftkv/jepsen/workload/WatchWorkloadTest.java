package io.raftkv.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchWorkloadTest {

    @Test
    void progressBeforeAWatchIsConfirmedSaysNothingAboutIt() {
        var created = WatchResponse.newBuilder().setCreated(true).build();

        assertThat(WatchWorkload.plain(List.of(progress(9), created, progress(4))))
                .containsExactly(List.of("progress", 4L));
    }

    private static WatchResponse progress(long revision) {
        return WatchResponse.newBuilder()
                .setWatchId(-1)
                .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                .build();
    }
}
