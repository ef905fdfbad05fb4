/** Hooks for the module {@code baton-testing}. Applications must not use them. */
@NullMarked
package dev.baton.server.internal;

import org.jspecify.annotations.NullMarked;
