/** Hooks for the {@code baton-testing} module. Applications must not use them. */
@NullMarked
package dev.baton.server.internal;

import org.jspecify.annotations.NullMarked;
