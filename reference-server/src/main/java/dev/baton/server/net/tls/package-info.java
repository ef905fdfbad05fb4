/**
 * Implements the server's TLS with the JDK's {@code SSLEngine}. This package reads keys and certificates from files,
 * which can change while the server runs. It creates the engines, and inspects a connection's records before they are
 * decrypted. Reading files blocks, so it happens on separate threads. This package does not depend on clients or the
 * state machine. It is not an API; applications use the server options.
 */
@NullMarked
package dev.baton.server.net.tls;

import org.jspecify.annotations.NullMarked;
