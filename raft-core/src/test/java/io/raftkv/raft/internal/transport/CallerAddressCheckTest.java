package io.raftkv.raft.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.common.tls.SelfSigned;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallerAddressCheckTest {

    private static final HostLookup DNS = host -> switch (host) {
        case "n1.test" -> InetAddress.getAllByName("192.0.2.1");
        case "n2.test" -> InetAddress.getAllByName("192.0.2.2");
        default -> throw new UnknownHostException(host);
    };

    /** Only the loopback address reaches the reverse lookup, so no name server is asked. */
    @ParameterizedTest
    @CsvSource({
        "192.0.2.2 192.0.2.1, 192.0.2.1, true",
        "192.0.2.2, 192.0.2.1, false",
        "127.0.0.1, 192.0.2.1, false",
        "127.0.0.2, 127.0.0.1, true",
        "192.0.2.2 gone.test n1.test, 192.0.2.1, true",
        "n2.test gone.test *.test, 127.0.0.1, false"
    })
    void certificateIsValidOnlyFromTheHostsThatItNames(String hosts, String caller, boolean fits) throws Exception {
        var certificate = SelfSigned.create("CN=member", List.of(hosts.split(" ")), Duration.ofDays(1))
                .certificate();

        assertThat(CallerAddressCheck.fits(certificate, InetAddress.getByName(caller), DNS))
                .isEqualTo(fits);
    }
}
