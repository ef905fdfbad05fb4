/**
 * Implements the server's TLS with the engine of the JDK. This package reads keys and certificates from files, which
 * can change while the server runs. It creates the engines, and it inspects the records of a connection before their
 * decryption. Reading files blocks, so it happens on separate threads. This package does not depend on clients or the
 * state machine. It is not an API; applications use the server options.
 */
@NullMarked
package dev.baton.server.net.tls;

import org.jspecify.annotations.NullMarked;
