/** The protocol-independent parts shared by all ports: the event loop and the receive buffers. */
@NullMarked
package dev.baton.server.net;

import org.jspecify.annotations.NullMarked;
