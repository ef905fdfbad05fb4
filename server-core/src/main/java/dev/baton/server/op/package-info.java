/**
 * Builds replies to clients. Each operation that needs only the tree or the watches has a handler, and
 * {@code MultiResults} writes the results of a multi that has already been applied. Both write directly into the
 * connection's channel. The server decides when a request is executed.
 */
@NullMarked
package dev.baton.server.op;

import org.jspecify.annotations.NullMarked;
