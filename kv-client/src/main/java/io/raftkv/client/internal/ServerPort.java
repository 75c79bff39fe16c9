package io.raftkv.client.internal;

import io.netty.handler.ssl.JdkSslContext;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.TlsConfig;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** What a server's port for clients shows besides the API: its pages and its certificate. Safe for use by many threads. */
public final class ServerPort {
    private static final int MAX_PAGE_BYTES = 16 << 20;
    private static final int MAX_ERROR_BYTES = 1_000;

    /** Less than the time after which a server gives up on a silent client. */
    private static final int MAX_SILENCE_MILLIS = 2_000;

    private final Endpoint endpoint;
    private final @Nullable TlsContext tls;
    private final int timeoutMillis;

    /**
     * Does not connect yet.
     *
     * @param tls as in {@link KvClientConfig#tls}
     * @param timeout the limit for connecting, and for each wait for data
     * @throws IllegalArgumentException if a file for TLS cannot be used
     */
    public ServerPort(Endpoint endpoint, Optional<TlsConfig> tls, Duration timeout) {
        this.endpoint = endpoint;
        this.tls = tls.or(() -> endpoint.hasTls() ? Optional.of(TlsConfig.DEFAULTS) : Optional.empty())
                .map(TlsContext::read)
                .orElse(null);
        this.timeoutMillis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
    }

    /**
     * Reads a page, such as {@code /metrics}.
     *
     * @throws IOException if the server does not answer with status 200; the message then ends with the first line of its answer
     */
    public String page(String path) throws IOException {
        return page(path, "");
    }

    /** The same as the user of a client, if that client has logged in. Does not wait for a login. */
    public String page(String path, KvClient client) throws IOException {
        return page(path, client.token());
    }

    private String page(String path, String token) throws IOException {
        var connection = open(path);
        if (!token.isEmpty()) {
            connection.setRequestProperty("Authorization", token);
        }
        try {
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                var body = connection.getErrorStream();
                var text = body == null ? "" : new String(body.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
                throw new IOException("HTTP status " + connection.getResponseCode()
                        + text.lines().findFirst().map(line -> ", " + line).orElse(""));
            }
            var page = connection.getInputStream().readNBytes(MAX_PAGE_BYTES);
            return new String(page, StandardCharsets.UTF_8);
        } finally {
            connection.disconnect();
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection connection;
        try {
            var url = new URI((tls == null ? "http://" : "https://") + endpoint.authority() + path).toURL();
            connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        } catch (URISyntaxException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (tls != null && connection instanceof HttpsURLConnection secured) {
            secured.setSSLSocketFactory(((JdkSslContext) tls.ssl()).context().getSocketFactory());
            if (tls.config().serverCheck() == TlsConfig.ServerCheck.OFF) {
                secured.setHostnameVerifier((host, session) -> true);
            }
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        return connection;
    }

    /**
     * Whether the port accepts a connection, and closes it before the client has sent anything. A server does so at its limit on
     * connections. If it disliked the protocol or a certificate, it would have to read them first.
     */
    public boolean closesAtOnce() {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), timeoutMillis);
            socket.setSoTimeout(Math.min(timeoutMillis, MAX_SILENCE_MILLIS));
            return socket.getInputStream().read() < 0;
        } catch (IOException unreachableOrWaiting) {
            return false;
        }
    }

    /**
     * The certificate that the server presents, even if it has expired. Untrusted ones count too, so it proves nothing.
     *
     * @return null without TLS, or if the server does not answer
     */
    public @Nullable X509Certificate certificate() {
        if (tls == null) {
            return null;
        }
        try {
            return handshake(((JdkSslContext) tls.ssl()).context());
        } catch (SocketTimeoutException noAnswer) {
            return null;
        } catch (IOException refused) {
            return untrustedCertificate();
        }
    }

    /** Only the second choice, because the server logs that this client has refused its certificate. */
    private @Nullable X509Certificate untrustedCertificate() {
        var witness = new Witness();
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {witness}, null);
            return handshake(context);
        } catch (IOException | GeneralSecurityException expected) {
            return witness.seen; // it ends each handshake
        }
    }

    private X509Certificate handshake(SSLContext context) throws IOException {
        try (var socket = (SSLSocket) context.getSocketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    /** Notes the server's certificate, and trusts nobody. */
    private static final class Witness implements X509TrustManager {
        private @Nullable X509Certificate seen;

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            seen = chain[0];
            throw new CertificateException("only the certificate was wanted");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this is a client");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
