package dev.baton.server.net;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;

/** Defines which connections come from the server's own machine. */
public final class LocalConnections {
    private LocalConnections() {}

    /**
     * Returns whether the client connected to a loopback address. The client's own address proves nothing, because a
     * sidecar proxy forwards remote connections from a loopback address or from the address of the pod.
     */
    public static boolean isLocal(Channel channel) {
        return channel.localAddress() instanceof InetSocketAddress destination
                && destination.getAddress().isLoopbackAddress();
    }
}
