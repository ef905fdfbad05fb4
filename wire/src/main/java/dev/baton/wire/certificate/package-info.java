/**
 * Reads certificates and private keys from PEM text (RFC 7468) and from key stores, and reloads them when the
 * files change. The client, the server and {@code baton doctor} share this code, so they accept the same files. Unlike
 * the protocol packages, it reads files and can block.
 */
@NullMarked
package dev.baton.wire.certificate;

import org.jspecify.annotations.NullMarked;
