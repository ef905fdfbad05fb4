package dev.baton.integration.harness;

import dev.baton.testing.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** A key distribution centre of Kerberos in this process, with one realm. */
public final class KeyDistributionCentre implements AutoCloseable {
    public static final String REALM = "EXAMPLE.COM";

    /** Names the configuration of Kerberos in this JVM. Suites that use it exclude each other by this name. */
    public static final String JVM_CONFIGURATION = "java.security.krb5.conf";

    private final Path directory;
    private final int port;
    private final SimpleKdcServer server;

    private KeyDistributionCentre(Path directory, int port, SimpleKdcServer server) {
        this.directory = directory;
        this.port = port;
        this.server = server;
    }

    /** Starts the centre. It keeps its files in this directory. */
    public static KeyDistributionCentre start(Path directory) throws KrbException {
        int port = Ports.free();
        SimpleKdcServer server = new SimpleKdcServer();
        server.setWorkDir(directory.toFile());
        server.setKdcRealm(REALM);
        server.setKdcHost("localhost");
        server.setAllowUdp(false);
        server.setAllowTcp(true);
        server.setKdcTcpPort(port);
        server.init();
        server.start();
        return new KeyDistributionCentre(directory, port, server);
    }

    /** Creates principals of the realm, and returns a key table with their keys. */
    public Path createKeys(String file, String... principals) throws KrbException {
        Path keyTab = directory.resolve(file);
        server.createAndExportPrincipals(keyTab.toFile(), principals);
        return keyTab;
    }

    /** Deletes a principal. Its key tables stay. */
    public void delete(String principal) throws KrbException {
        server.deletePrincipal(principal);
    }

    /** Writes a configuration for the JDK, whose programs ask for tickets with this lifetime. */
    public Path configuration(Duration lifetime) {
        try {
            return Files.writeString(
                    directory.resolve("krb5-" + lifetime.toSeconds() + ".conf"),
                    "[libdefaults]\n default_realm = " + REALM
                            + "\n udp_preference_limit = 1\n dns_lookup_kdc = false\n"
                            + " ticket_lifetime = " + lifetime.toSeconds() + "s\n"
                            + "[realms]\n " + REALM + " = {\n kdc = localhost:" + port + "\n }\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a section of a JAAS file that logs in with a key table. */
    public static String section(String name, Path keyTab, String principal) {
        return name + " { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
                + " useTicketCache=false keyTab=\"" + keyTab + "\" principal=\"" + principal + "\"; };\n";
    }

    @Override
    public void close() throws KrbException {
        server.stop();
        // The server of this process sets it for its own clients.
        System.clearProperty(JVM_CONFIGURATION);
    }
}
