package dev.baton.server.net.http;

import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Protects operators from cross-site request forgery and DNS rebinding. A web page can send requests to any address
 * that its user's browser can reach, and can also reach this server under one of its own site's host names.
 */
public final class WebPages {
    /** The header in which a browser says how the page that caused a request is related to this server. */
    public static final String FETCH_SITE = "Sec-Fetch-Site";

    private final Set<String> hostNames;

    /**
     * @param hostNames the names of this server besides {@code localhost} and its addresses, in lower case. An entry
     *     such as {@code *.example.com} matches all subdomains
     */
    public WebPages(Set<String> hostNames) {
        this.hostNames = hostNames;
    }

    /**
     * Returns why a request looks like a cross-site request, or null if it does not.
     *
     * @param origin the {@code Origin} header, or null
     * @param fetchSite the {@link #FETCH_SITE} header, or null
     * @param host the {@code Host} header, or an empty string
     * @param change whether the request changes state
     */
    public @Nullable String problemOf(
            @Nullable String origin, @Nullable String fetchSite, String host, boolean change) {
        if (origin != null && !origin.equals("http://" + host) && !origin.equals("https://" + host)) {
            return "The request comes from a page on another site: " + origin;
        }
        // An image or a link sends no Origin header, but does use the browser's client certificate. The value "none"
        // means that the user has entered the URL.
        if (fetchSite != null && !fetchSite.equals("same-origin") && !fetchSite.equals("none")) {
            return "The request comes from a page on another site.";
        }
        // Browsers send an Origin header with every modifying request, so one without it is not from a browser.
        boolean trusted = change && origin == null;
        return trusted || isOwn(host)
                ? null
                : "The host name in this request is not allowed. Use an IP address, localhost or the name"
                        + " of a member, or add the name to the option admin.allowedHosts.";
    }

    private boolean isOwn(String host) {
        int port = host.lastIndexOf(':');
        String name = port > host.lastIndexOf(']') ? host.substring(0, port) : host;
        return name.startsWith("[")
                || NetUtil.isValidIpV4Address(name)
                || name.equalsIgnoreCase("localhost")
                || isListed(name.toLowerCase(Locale.ROOT));
    }

    private boolean isListed(String name) {
        // The suffix keeps its dot, so that *.example.com does not match evil-example.com.
        return hostNames.contains(name)
                || hostNames.stream().anyMatch(entry -> entry.startsWith("*.") && name.endsWith(entry.substring(1)));
    }
}
