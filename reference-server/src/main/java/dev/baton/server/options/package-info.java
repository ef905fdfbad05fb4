/**
 * The options of a server. {@link dev.baton.server.options.ServerOptions} holds their values, and
 * {@link dev.baton.server.options.OptionTable} lists all options. This package reads no files and no system properties.
 */
@NullMarked
package dev.baton.server.options;

import org.jspecify.annotations.NullMarked;
