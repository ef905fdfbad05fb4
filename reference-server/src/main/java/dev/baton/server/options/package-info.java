/**
 * The options of a server. {@link dev.baton.server.options.ServerOptions} holds their values, which applications set
 * by their {@code zoo.cfg} keys. This package reads no files and no system properties.
 */
@NullMarked
package dev.baton.server.options;

import org.jspecify.annotations.NullMarked;
