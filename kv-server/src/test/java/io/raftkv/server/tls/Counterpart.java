package io.raftkv.server.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.raftkv.common.tls.Identity;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The other side of a store's connection, on this machine. It presents its chain exactly as it is, and accepts every certificate, so
 * only the store decides. A store that does not decide in time causes an exception, not a verdict.
 */
final class Counterpart extends X509ExtendedKeyManager {
    private static final int PATIENCE_MILLIS = 300_000;
    private static final String HTTP_2_WITH_PING =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\0\0\0\4\0\0\0\0\0" + "\0\0\10\6\0\0\0\0\0" + "any data";
    private static final int PING = 6;

    private final Identity identity;
    private final TlsCase tested;
    private List<X509Certificate> received = List.of();

    Counterpart(Identity identity, TlsCase tested) {
        this.identity = identity;
        this.tested = tested;
    }

    /** The chain that the store has presented. */
    List<X509Certificate> received() {
        return received;
    }

    /** Whether the server at this port answers a request. */
    boolean isServedBy(int port, boolean usesHttp2) throws IOException, GeneralSecurityException {
        try (var socket = (SSLSocket) sockets().createSocket(InetAddress.getLoopbackAddress(), port)) {
            configure(socket, usesHttp2 ? "h2" : "http/1.1");
            var parameters = socket.getSSLParameters();
            // Java's own class for host names refuses some that other clients send.
            var host = tested.host().replaceFirst("\\.$", "").getBytes(US_ASCII);
            parameters.setServerNames(List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, host) {}));
            socket.setSSLParameters(parameters);
            return completes(socket, () -> {
                var request = usesHttp2 ? HTTP_2_WITH_PING : "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n";
                socket.getOutputStream().write(request.getBytes(US_ASCII));
                var answer = new DataInputStream(socket.getInputStream());
                if (usesHttp2) {
                    awaitPing(answer);
                } else {
                    answer.readByte();
                }
            });
        }
    }

    /** A server may send its settings before it has checked the caller. */
    private static void awaitPing(DataInputStream frames) throws IOException {
        for (int lengthAndType = frames.readInt(); (lengthAndType & 0xff) != PING; lengthAndType = frames.readInt()) {
            frames.skipNBytes(5 + (lengthAndType >>> 8));
        }
    }

    /** Whether the first client that begins a handshake also sends a request. False if the client ends without connecting. */
    boolean isUsedBy(ServerSocket port, BooleanSupplier hasEnded, boolean needsCertificate)
            throws IOException, GeneralSecurityException {
        port.setSoTimeout(20);
        for (int waited = 0; waited < PATIENCE_MILLIS; waited += port.getSoTimeout()) {
            boolean isLastChance = hasEnded.getAsBoolean();
            Socket accepted;
            try {
                accepted = port.accept();
            } catch (SocketTimeoutException nobody) {
                if (isLastChance) {
                    return false;
                }
                continue;
            }
            try (accepted) {
                var first = accepted.getInputStream().readNBytes(1);
                if (first.length > 0) {
                    var socket = (SSLSocket) sockets().createSocket(accepted, new ByteArrayInputStream(first), true);
                    configure(socket, "h2", "http/1.1");
                    socket.setNeedClientAuth(needsCertificate);
                    return completes(socket, () -> new DataInputStream(socket.getInputStream()).readByte());
                }
            }
        }
        throw new SocketTimeoutException("the store has not connected: " + tested.name());
    }

    private interface Exchange {
        void run() throws IOException;
    }

    private boolean completes(SSLSocket socket, Exchange exchange) throws SocketTimeoutException {
        try {
            exchange.run();
            if (socket.getUseClientMode() || socket.getNeedClientAuth()) {
                received = Stream.of(socket.getSession().getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList();
            }
            return true;
        } catch (SocketTimeoutException undecided) {
            throw undecided;
        } catch (IOException refused) {
            return false;
        }
    }

    private SSLSocketFactory sockets() throws GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {this}, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    private void configure(SSLSocket socket, String... applicationProtocols) throws IOException {
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
        var parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {tested.protocol()});
        parameters.setApplicationProtocols(applicationProtocols);
        socket.setSSLParameters(parameters);
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return "own";
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return "own";
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {"own"};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {"own"};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return identity.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return identity.privateKey();
    }
}
