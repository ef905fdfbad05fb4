package dev.baton.simulation.net;

/**
 * What a firewall knows about a packet.
 *
 * @param port the listener's port
 * @param reply whether the packet travels from the listener to the dialer
 * @param connecting whether the packet belongs to the TCP handshake
 */
public record Traffic(Host dialer, Host listener, int port, boolean reply, boolean connecting) {
    /** Returns whether the host sends or receives the packet. */
    public boolean involves(Host host) {
        return dialer == host || listener == host;
    }
}
