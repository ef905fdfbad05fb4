/**
 * The API for embedding a Baton server in the caller's process.
 *
 * <ul>
 *   <li>{@link dev.baton.server.BatonServer} is one running server.
 *   <li>{@link dev.baton.server.options.ServerOptions} holds its settings.
 * </ul>
 *
 * <p>This package reads no configuration files and no system properties; {@code dev.baton.server.config} does. Several
 * servers in one process share no state.
 */
@NullMarked
package dev.baton.server;

import org.jspecify.annotations.NullMarked;
