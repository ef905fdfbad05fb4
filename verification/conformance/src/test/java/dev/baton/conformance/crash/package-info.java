/** Kills the server process again and again. The server must keep its guarantees. */
@NullMarked
package dev.baton.conformance.crash;

import org.jspecify.annotations.NullMarked;
