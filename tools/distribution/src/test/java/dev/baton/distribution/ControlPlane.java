package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.baton.testing.harness.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Runs etcd, the Kubernetes API server and the controllers for StatefulSets and jobs. There are no nodes. */
final class ControlPlane implements AutoCloseable {
    static final List<String> PROGRAMS =
            List.of("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "openssl");

    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path dir;
    private final Deque<Process> processes = new ArrayDeque<>();
    private final String token = UUID.randomUUID().toString();
    private final int port = Ports.free();
    private HttpClient http;

    ControlPlane(Path dir) {
        this.dir = dir;
    }

    Path kubeconfig() {
        return dir.resolve("kubeconfig");
    }

    void start() throws IOException, GeneralSecurityException {
        Files.createDirectories(dir);
        String etcd = "http://127.0.0.1:" + Ports.free();
        launch("etcd --unsafe-no-fsync --data-dir etcd --listen-client-urls " + etcd + " --advertise-client-urls "
                + etcd + " --listen-peer-urls http://127.0.0.1:" + Ports.free());
        Programs.run(new ProcessBuilder(("openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem"
                                        + " -subj /CN=api -addext subjectAltName=IP:127.0.0.1")
                                .split(" "))
                        .directory(dir.toFile()))
                .success();
        Files.writeString(dir.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
        launch("kube-apiserver --etcd-servers " + etcd + " --bind-address 127.0.0.1 --secure-port " + port
                + " --advertise-address 127.0.0.1 --endpoint-reconciler-type none --cert-dir ."
                + " --tls-cert-file cert.pem --tls-private-key-file key.pem --token-auth-file tokens.csv"
                + " --service-account-key-file key.pem --service-account-signing-key-file key.pem"
                + " --service-account-issuer test --service-cluster-ip-range 10.96.0.0/24"
                + " --disable-admission-plugins ServiceAccount --enable-priority-and-fairness=false");
        Files.writeString(kubeconfig(), """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: cert.pem}}]
                users: [{name: test, user: {token: %s}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                current-context: test
                """.formatted(port, token));
        http = HttpClient.newBuilder()
                .sslContext(trusting(dir.resolve("cert.pem")))
                .build();
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(UncheckedIOException.class)
                .untilAsserted(() -> assertThat(send("GET", "/readyz", "").statusCode())
                        .as(() -> log("kube-apiserver"))
                        .isEqualTo(200));
        launch("kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0"
                + " --controllers statefulset,job,garbagecollector,pvc-protection");
    }

    private static SSLContext trusting(Path certificate) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(certificate)) {
            store.setCertificateEntry(
                    "api", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private void launch(String command) throws IOException {
        String[] words = command.split(" ");
        processes.push(new ProcessBuilder(words)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve(words[0] + ".log").toFile())
                .start());
    }

    private String log(String program) {
        return Programs.run("tail", "-n", "20", dir.resolve(program + ".log").toString())
                .out();
    }

    /** Returns an object of the API, or a {@code Status} if it does not exist. */
    JsonNode get(String path) {
        try {
            return JSON.readTree(send("GET", path, "").body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    HttpResponse<String> send(String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .timeout(LIMIT)
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
