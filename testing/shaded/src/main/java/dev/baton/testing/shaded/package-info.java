/** Contains the server's private copy of Netty, which applications must not use. */
@NullMarked
package dev.baton.testing.shaded;

import org.jspecify.annotations.NullMarked;
