package dev.baton.server.net.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;

/** Determines whether a request comes from the server's own machine. */
final class LocalRequests {
    /** Headers added by proxies. A request forwarded by a local proxy does not count as local. */
    private static final List<CharSequence> PROXY_HEADERS = List.of(
            "forwarded", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip", HttpHeaderNames.VIA);

    private LocalRequests() {}

    static boolean isLocal(InetAddress sender, HttpHeaders headers) {
        return isOwn(sender) && PROXY_HEADERS.stream().noneMatch(headers::contains);
    }

    private static boolean isOwn(InetAddress sender) {
        try {
            // This converts an IPv4-mapped IPv6 address back to IPv4.
            InetAddress address = InetAddress.getByAddress(sender.getAddress());
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (UnknownHostException | SocketException e) {
            return false;
        }
    }
}
