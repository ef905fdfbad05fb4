package dev.baton.client;

import dev.baton.client.internal.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A parsed connect string: {@code host:port,host:port/chroot}, optionally prefixed with {@code zookeeper://}, or
 * {@code dns-srv://name/chroot}.
 *
 * @param servers the servers, at least one unless there is a provider
 * @param chroot the prefix of all of the client's paths, or "" for none
 * @param provider the source of the servers, or null if they are listed
 */
record ConnectString(
        List<ServerAddress> servers,
        String chroot,
        @Nullable HostProvider provider) {
    private static final int DEFAULT_PORT = 2181;
    private static final String SCHEME = "zookeeper://";
    private static final String SRV_SCHEME = "dns-srv://";

    static ConnectString parse(String whole) {
        Objects.requireNonNull(whole, "the connect string is null");
        boolean srv = whole.startsWith(SRV_SCHEME);
        String scheme = srv ? SRV_SCHEME : SCHEME;
        String text = whole.startsWith(scheme) ? whole.substring(scheme.length()) : whole;
        if (text.contains("://")) {
            throw wrong(whole, "the only supported prefix is " + SCHEME + " or " + SRV_SCHEME + ", at the very start");
        }
        int slash = text.indexOf('/');
        String hosts = slash < 0 ? text : text.substring(0, slash);
        String chroot = slash < 0 ? "" : text.substring(slash);
        if (chroot.equals("/")) {
            chroot = "";
        } else if (chroot.contains(",")) {
            throw wrong(whole, "the chroot must come after the last server, and applies to all servers");
        } else if (!chroot.isEmpty()) {
            Arguments.anyPath(chroot);
        }
        if (srv) {
            if (!hosts.strip().matches("[\\w-][\\w.-]*")) {
                throw wrong(whole, SRV_SCHEME + " takes one DNS name, without a port or further servers");
            }
            return new ConnectString(List.of(), chroot, DnsSrvHostProvider.of(hosts.strip()));
        }
        List<ServerAddress> servers = new ArrayList<>();
        for (String item : hosts.split(",", -1)) {
            // Configuration templates often leave extra commas, and ZooKeeper's client ignores them.
            if (!item.isBlank()) {
                servers.add(server(item.strip(), text));
            }
        }
        if (servers.isEmpty()) {
            throw wrong(whole, "a server is missing");
        }
        return new ConnectString(List.copyOf(servers), chroot, null);
    }

    private static ServerAddress server(String item, String whole) {
        if (item.indexOf('@') >= 0) {
            throw wrong(whole, "a host name must not contain '@'");
        }
        if (item.startsWith("[")) {
            int end = item.indexOf(']');
            if (end < 0 || !Arguments.isIpv6(item.substring(1, end))) {
                throw wrong(whole, "'" + item + "' is not a bracketed IPv6 address");
            }
            String rest = item.substring(end + 1);
            if (rest.isEmpty()) {
                return new ServerAddress(item.substring(1, end), DEFAULT_PORT);
            }
            if (rest.charAt(0) != ':') {
                throw wrong(whole, "only ':port' may follow the bracket in '" + item + "'");
            }
            return new ServerAddress(item.substring(1, end), port(rest.substring(1), whole));
        }
        int colon = item.indexOf(':');
        if (colon < 0) {
            return new ServerAddress(host(item, whole), DEFAULT_PORT);
        }
        if (item.indexOf(':', colon + 1) >= 0) {
            throw wrong(whole, "an IPv6 address needs brackets, as in [::1]:2181; got '" + item + "'");
        }
        if (colon == 0) {
            throw wrong(whole, "the host is missing in '" + item + "'");
        }
        return new ServerAddress(host(item.substring(0, colon), whole), port(item.substring(colon + 1), whole));
    }

    private static String host(String text, String whole) {
        if (!Arguments.isHost(text)) {
            throw wrong(whole, "'" + text + "' is not a host name or an IP address");
        }
        return text;
    }

    private static int port(String text, String whole) {
        if (text.isEmpty()) {
            return DEFAULT_PORT; // ZooKeeper's client accepts "host:" too
        }
        int port;
        try {
            port = Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw wrong(whole, "'" + text + "' is not a port");
        }
        if (port < 1 || port > 65_535) {
            throw wrong(whole, "port " + port + " must be between 1 and 65535");
        }
        return port;
    }

    private static IllegalArgumentException wrong(String whole, String why) {
        if (whole.indexOf('@') >= 0) {
            // Do not echo the connect string: it may contain a password.
            return new IllegalArgumentException(
                    "the connect string contains '@'; pass a user name and a password to ClientOptions.withAuth"
                            + " instead; expected host:port,host:port/chroot");
        }
        String expected = whole.startsWith(SRV_SCHEME) ? SRV_SCHEME + "name" : "host:port,host:port";
        return new IllegalArgumentException(
                "invalid connect string '" + whole + "': " + why + "; expected " + expected + "/chroot");
    }
}
