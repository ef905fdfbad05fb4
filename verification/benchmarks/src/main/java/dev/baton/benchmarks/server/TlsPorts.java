package dev.baton.benchmarks.server;

import dev.baton.benchmarks.load.LoadFailedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The secure client ports of an ensemble's members, and their common self-signed certificate.
 *
 * @param keyStore a PEM file with the servers' key and certificate
 * @param certificate a PEM file with the certificate
 * @param ports the ports, in the order of the members' ids
 */
public record TlsPorts(Path keyStore, Path certificate, List<Integer> ports) implements AutoCloseable {
    private static final String OPENSSL = "openssl req -x509 -newkey rsa:2048 -nodes -keyout server.pem -out trust.pem"
            + " -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1,DNS:localhost";

    /** Chooses the ports, and creates a certificate with a 2048-bit RSA key in the given directory. Needs openssl. */
    public static TlsPorts create(Path directory, int members) throws IOException, InterruptedException {
        Path keyStore = Files.createDirectories(directory).resolve("server.pem");
        Path certificate = directory.resolve("trust.pem");
        Process openssl = new ProcessBuilder(OPENSSL.split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (openssl.waitFor() != 0) {
            throw new LoadFailedException("openssl failed: " + output);
        }
        Files.writeString(keyStore, Files.readString(certificate), StandardOpenOption.APPEND);
        return new TlsPorts(
                keyStore,
                certificate,
                Stream.generate(Ports::free).limit(members).toList());
    }

    /** Returns the lines for a member's zoo.cfg. Apache ZooKeeper needs its Netty transport for TLS. */
    public List<String> settings(int id) {
        return List.of(
                "secureClientPort=" + ports.get(id - 1),
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                "ssl.clientAuth=none",
                "ssl.keyStore.location=" + keyStore,
                "ssl.trustStore.location=" + certificate);
    }

    public String connectString() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    @Override
    public void close() throws IOException {
        Files.delete(keyStore);
        Files.delete(certificate);
    }
}
