package io.raftkv.server.kubernetes;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The API server of the Kubernetes cluster in which this process runs.
 *
 * @param environment the variables of this container
 * @param account the directory with the files of the pod's service account
 */
record ApiServer(Map<String, String> environment, Path account) {

    private static final int TIMEOUT_MILLIS = 3_000;

    private record Scale(@Nullable Spec spec) {}

    /** The API server omits a number that is 0. */
    private record Spec(int replicas) {}

    /** The API server as Kubernetes announces it to every container. */
    static ApiServer ofThisPod() {
        return new ApiServer(System.getenv(), Path.of("/var/run/secrets/kubernetes.io/serviceaccount"));
    }

    /**
     * How many pods a StatefulSet in this pod's namespace should have; 0 if it was deleted.
     *
     * @throws IOException if the API server does not tell
     */
    int replicas(String statefulSet) throws IOException {
        var namespace = Files.readString(account.resolve("namespace")).strip();
        var connection = open("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + statefulSet + "/scale");
        try {
            int status = connection.getResponseCode();
            if (status == HttpURLConnection.HTTP_NOT_FOUND) {
                return 0;
            }
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException("status " + status + "; the pod's service account must be allowed to get "
                        + "statefulsets/scale");
            }
            var answer = new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8);
            var scale = new Gson().fromJson(answer, Scale.class);
            return scale == null || scale.spec() == null
                    ? 0
                    : Math.max(scale.spec().replicas(), 0);
        } catch (JsonParseException malformed) {
            throw new IOException("its answer is not JSON", malformed);
        } finally {
            connection.disconnect();
        }
    }

    private HttpsURLConnection open(String path) throws IOException {
        var host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw new IOException("KUBERNETES_SERVICE_HOST is not set; run this command in a pod");
        }
        try {
            int port = Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
            var url = new URI("https", null, host, port, path, null, null).toURL();
            var connection = (HttpsURLConnection) url.openConnection(Proxy.NO_PROXY);
            connection.setSSLSocketFactory(trustingTheCluster().getSocketFactory());
            connection.setConnectTimeout(TIMEOUT_MILLIS);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/json");
            connection.setRequestProperty(
                    "Authorization",
                    "Bearer " + Files.readString(account.resolve("token")).strip());
            return connection;
        } catch (GeneralSecurityException | URISyntaxException | NumberFormatException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private SSLContext trustingTheCluster() throws IOException, GeneralSecurityException {
        var caCertificates = KeyStore.getInstance("jks");
        caCertificates.load(null, null);
        try (var file = Files.newInputStream(account.resolve("ca.crt"))) {
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
                caCertificates.setCertificateEntry("authority-" + caCertificates.size(), certificate);
            }
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(caCertificates);
        var context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
