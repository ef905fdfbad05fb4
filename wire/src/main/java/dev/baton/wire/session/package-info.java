/** The protocol's handshake and frame headers. */
@NullMarked
package dev.baton.wire.session;

import org.jspecify.annotations.NullMarked;
