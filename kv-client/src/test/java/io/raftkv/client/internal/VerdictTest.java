package io.raftkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Responses of servers, proxies and gRPC, and what they say about a write that may have reached the server. */
class VerdictTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        INVALID_ARGUMENT    | etcdserver: request is too large                       | REFUSED
        FAILED_PRECONDITION | etcdserver: not leader                                 | REFUSED
        OUT_OF_RANGE        | etcdserver: mvcc: required revision has been compacted | REFUSED
        DATA_LOSS           | etcdserver: corrupt cluster                            | REFUSED
        UNAVAILABLE         | etcdserver: no leader                                  | NOT_DONE
        UNAVAILABLE         | etcdserver: not capable                                | NOT_DONE
        UNAVAILABLE         | etcdserver: unhealthy cluster                          | NOT_DONE
        UNAVAILABLE         | etcdserver: rpc not supported for learner              | NOT_DONE
        FAILED_PRECONDITION | etcdserver: rpc not supported for learner              | NOT_DONE
        RESOURCE_EXHAUSTED  | etcdserver: too many requests                          | NOT_DONE
        RESOURCE_EXHAUSTED  | etcdserver: mvcc: database space exceeded              | UNKNOWN
        RESOURCE_EXHAUSTED  | etcdserver: the response is too large, or too many …   | REFUSED
        UNAVAILABLE         | etcdserver: server stopped                             | UNKNOWN
        UNAVAILABLE         | etcdserver: leader changed                             | UNKNOWN
        UNAVAILABLE         | etcdserver: request timed out                          | UNKNOWN
        DEADLINE_EXCEEDED   | context deadline exceeded                              | UNKNOWN
        """)
    void answersOfEtcd(Status.Code code, String text, Verdict verdict) {
        assertThat(Verdict.of(Status.fromCode(code).withDescription(text), departed()))
                .isEqualTo(verdict);
    }

    /** An etcd says the same when it has executed the write that exceeds its quota, but without the trailer. */
    @Test
    void lackOfSpaceIsARefusalIfTheServerSaysThatNothingHasHappened() {
        var departure = new Departure();
        var trailers = new Metadata();
        trailers.put(Metadata.Key.of("raftkv-effect", Metadata.ASCII_STRING_MARSHALLER), "none");
        send(departure).inboundTrailers(trailers);
        var noSpace = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");

        assertThat(Verdict.of(noSpace, departure)).isEqualTo(Verdict.REFUSED);
        assertThat(Verdict.of(noSpace, departed())).isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        RESOURCE_EXHAUSTED  | gRPC message exceeds maximum size 2097152: 3145741             | REFUSED
        RESOURCE_EXHAUSTED  | grpc: received message larger than max (3145741 vs. 2097152)   | REFUSED
        RESOURCE_EXHAUSTED  | Bandwidth exhausted                                            | UNKNOWN
        UNAVAILABLE         | RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM    | NOT_DONE
        CANCELLED           | RST_STREAM closed stream. HTTP/2 error code: CANCEL            | UNKNOWN
        INTERNAL            | RST_STREAM closed stream. HTTP/2 error code: PROTOCOL_ERROR    | UNKNOWN
        UNAVAILABLE         | io exception                                                   | UNKNOWN
        UNIMPLEMENTED       | HTTP status code 404                                           | REFUSED
        UNKNOWN             | HTTP status code 413                                           | REFUSED
        UNAVAILABLE         | HTTP status code 429                                           | NOT_DONE
        UNAVAILABLE         | HTTP status code 502                                           | UNKNOWN
        UNAVAILABLE         | HTTP status code 504                                           | UNKNOWN
        UNAVAILABLE         | no healthy upstream                                            | NOT_DONE
        """)
    void answersOfGrpcAndOfProxies(Status.Code code, String text, Verdict verdict) {
        assertThat(Verdict.of(Status.fromCode(code).withDescription(text), departed()))
                .isEqualTo(verdict);
    }

    @Test
    void whatNeverLeftTheClientIsNotDone() {
        assertThat(Verdict.of(Status.UNAVAILABLE, new Departure())).isEqualTo(Verdict.NOT_DONE);
        assertThat(Verdict.of(Status.CANCELLED, new Departure())).isEqualTo(Verdict.NOT_DONE);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        # transparent, earlier retries, reaches a server, verdict
        true,  0, false, NOT_DONE
        true,  0, true,  UNKNOWN
        true,  1, false, UNKNOWN
        false, 1, false, UNKNOWN
        """)
    void onlyATransparentRetryShowsThatTheFirstStreamHadNoEffect(
            boolean isTransparent, int retries, boolean reachesServer, Verdict verdict) {
        var departure = departed();
        var info = ClientStreamTracer.StreamInfo.newBuilder()
                .setIsTransparentRetry(isTransparent)
                .setPreviousAttempts(retries)
                .build();
        var stream = departure.newClientStreamTracer(info, new Metadata());
        if (reachesServer) {
            stream.streamCreated(Attributes.EMPTY, new Metadata());
        }

        assertThat(Verdict.of(Status.UNAVAILABLE, departure)).isEqualTo(verdict);
    }

    private static Departure departed() {
        var departure = new Departure();
        send(departure);
        return departure;
    }

    private static ClientStreamTracer send(Departure departure) {
        var info = ClientStreamTracer.StreamInfo.newBuilder().build();
        var stream = departure.newClientStreamTracer(info, new Metadata());
        stream.streamCreated(Attributes.EMPTY, new Metadata());
        return stream;
    }
}
