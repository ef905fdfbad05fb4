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

    /** Returns the time that the peer has left for its part of the handshake. */
    long handshakeMillis();

    /**
     * Admits the connection. Received bytes are delivered as soon as this method returns, so it must add the port's
     * handler to the pipeline unless that has already been done.
     *
     * @param before the context of the handler after which to add the port's handler
     * @param session the TLS session with the authenticated identity, or null without TLS
     */
    void admit(ChannelHandlerContext before, @Nullable SSLSession session);

    /**
     * Records that the server refuses the connection, which then closes.
     *
     * @param detail a short description of the cause, or empty
     */
    void refuse(TlsRefusal reason, String detail);
}
