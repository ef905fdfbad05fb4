/** Invariant checks, which also run in production. */
@NullMarked
package dev.baton.server.verify;

import org.jspecify.annotations.NullMarked;
