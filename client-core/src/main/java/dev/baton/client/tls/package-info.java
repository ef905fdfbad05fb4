/**
 * TLS for client connections, based on the JDK's engine. This package loads keys and certificates from files, which can
 * be replaced while the client is running, and verifies the server's host name.
 *
 * <p>This package is internal; the API is {@link dev.baton.client.TlsOptions}. It uses no sockets, but it blocks while
 * reading files, so call it only on threads that may block.
 */
@NullMarked
package dev.baton.client.tls;

import org.jspecify.annotations.NullMarked;
