/** Deals with host names, for the client and the server. Unlike the protocol packages, it performs I/O. */
@NullMarked
package dev.baton.wire.host;

import org.jspecify.annotations.NullMarked;
