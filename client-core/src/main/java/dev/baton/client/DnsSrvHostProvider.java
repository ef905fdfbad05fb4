package dev.baton.client;

import dev.baton.client.internal.Arguments;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Objects;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.NoInitialContextException;
import javax.naming.directory.Attribute;
import javax.naming.directory.Attributes;
import javax.naming.directory.InitialDirContext;

/**
 * Discovers servers through the DNS SRV records of a name such as {@code _zookeeper._tcp.example.org}. Priorities and
 * weights are ignored, since every member of an ensemble serves clients. The name must be fully qualified, because
 * the JDK applies no search domains to it.
 */
public final class DnsSrvHostProvider implements HostProvider {
    private static final String SRV = "SRV";
    private static final int PORT_FIELD = 2;
    private static final int TARGET_FIELD = 3;

    private final String name;
    private final String dnsUrl;

    private DnsSrvHostProvider(String name, String dnsUrl) {
        this.name = Arguments.notBlank("name", name);
        this.dnsUrl = Objects.requireNonNull(dnsUrl, "dnsUrl");
    }

    /** Returns a provider that queries the system's name servers. */
    public static DnsSrvHostProvider of(String name) {
        return new DnsSrvHostProvider(name, "dns:");
    }

    /**
     * Returns a provider that queries the given name server.
     *
     * @param nameServer {@code host:port} or {@code host}
     */
    public static DnsSrvHostProvider of(String name, String nameServer) {
        return new DnsSrvHostProvider(name, "dns://" + Arguments.notBlank("nameServer", nameServer));
    }

    /**
     * Looks up the servers.
     *
     * @throws IllegalStateException if the lookup fails, in which case the client keeps its previous list
     */
    @Override
    // only the JNDI DNS provider is used, which returns text and never deserializes objects
    @SuppressWarnings("BanJNDI")
    public List<ServerAddress> servers() {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, dnsUrl);
        try {
            InitialDirContext dns = new InitialDirContext(environment);
            try {
                return addresses(dns.getAttributes(name, new String[] {SRV}));
            } finally {
                dns.close();
            }
        } catch (NoInitialContextException e) {
            throw new IllegalStateException(
                    "cannot look up the SRV records of " + name + ": add the module jdk.naming.dns to the Java runtime",
                    e);
        } catch (NamingException e) {
            throw new IllegalStateException("cannot look up the SRV records of " + name + ": " + e.getMessage(), e);
        }
    }

    private static List<ServerAddress> addresses(Attributes attributes) throws NamingException {
        List<ServerAddress> found = new ArrayList<>();
        Attribute records = attributes.get(SRV);
        for (int i = 0; records != null && i < records.size(); i++) {
            // An SRV record has the form "priority weight port target."
            String[] fields = records.get(i).toString().split(" ");
            String target = fields[TARGET_FIELD];
            String host = target.endsWith(".") ? target.substring(0, target.length() - 1) : target;
            // A target of "." means that the service is not available. A malformed one must not hide the others.
            if (Arguments.isHost(host)) {
                found.add(new ServerAddress(host, Integer.parseInt(fields[PORT_FIELD])));
            }
        }
        return found;
    }

    @Override
    public String toString() {
        return "srv:" + name;
    }
}
