package dev.baton.integration.harness;

import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** An in-process Kerberos key distribution center (KDC) with one realm. */
public final class KeyDistributionCenter implements AutoCloseable {
    public static final String REALM = "EXAMPLE.COM";

    /** The system property for this JVM's Kerberos configuration. Suites that set it also use it as a resource lock. */
    public static final String JVM_CONFIGURATION = "java.security.krb5.conf";

    private final Path directory;
    private final FaultProxy link;
    private final SimpleKdcServer server;

    private KeyDistributionCenter(Path directory, int port, SimpleKdcServer server) {
        this.directory = directory;
        this.link = FaultProxy.to("localhost:" + port);
        this.server = server;
    }

    /** Starts the KDC, which keeps its files in this directory. */
    public static KeyDistributionCenter start(Path directory) throws KrbException {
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
        return new KeyDistributionCenter(directory, port, server);
    }

    /** Creates principals in the realm, and returns a keytab with their keys. */
    public Path createKeys(String file, String... principals) throws KrbException {
        Path keyTab = directory.resolve(file);
        server.createAndExportPrincipals(keyTab.toFile(), principals);
        return keyTab;
    }

    /** Deletes a principal, but not its keytabs. */
    public void delete(String principal) throws KrbException {
        server.deletePrincipal(principal);
    }

    /** Returns the proxy through which all clients reach the KDC. */
    public FaultProxy link() {
        return link;
    }

    /** Writes a Kerberos configuration for the JDK that requests tickets with this lifetime. */
    public Path configuration(Duration lifetime) {
        try {
            return Files.writeString(
                    directory.resolve("krb5-" + lifetime.toSeconds() + ".conf"),
                    "[libdefaults]\n default_realm = " + REALM
                            + "\n udp_preference_limit = 1\n dns_lookup_kdc = false\n"
                            + " ticket_lifetime = " + lifetime.toSeconds() + "s\n"
                            + "[realms]\n " + REALM + " = {\n kdc = " + link.connectString() + "\n }\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a JAAS section that logs in with a keytab. */
    public static String section(String name, Path keyTab, String principal) {
        return name + " { com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
                + " useTicketCache=false keyTab=\"" + keyTab + "\" principal=\"" + principal + "\"; };\n";
    }

    @Override
    public void close() throws KrbException {
        link.close();
        server.stop();
        // The in-process KDC sets this property for its own clients.
        System.clearProperty(JVM_CONFIGURATION);
    }
}
