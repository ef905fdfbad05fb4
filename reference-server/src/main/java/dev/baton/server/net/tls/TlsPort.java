package dev.baton.server.net.tls;

import io.netty.channel.ChannelHandlerContext;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Handles one accepted connection of a port that supports TLS. The event loop calls all methods. */
public interface TlsPort {
    /** Returns whether the port also admits connections without TLS. */
    boolean admitsPlain();

    /** Returns the timeout for the first byte of the connection. */
    long detectionMillis();

    /** Returns the time that is left for the handshake. */
    long handshakeMillis();

    /**
     * Admits the connection. Its bytes follow after this call, so the port adds its handler here, unless it did that
     * before.
     *
     * @param before a handler for the new handler to follow
     * @param session contains the proven identity; null without TLS
     */
    void admit(ChannelHandlerContext before, @Nullable SSLSession session);

    /**
     * Records that the server refuses the connection, which then closes.
     *
     * @param detail the cause in a few words, or empty
     */
    void refuse(TlsRefusal reason, String detail);
}
