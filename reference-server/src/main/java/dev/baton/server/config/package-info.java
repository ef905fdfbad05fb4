/**
 * Loads {@link dev.baton.server.options.ServerOptions} from a {@code zoo.cfg}, from system properties, or from the variables of
 * the official ZooKeeper image. It reports each setting that this server does not support. Only this package of the
 * server reads system properties and environment variables, once for each start.
 */
@NullMarked
package dev.baton.server.config;

import org.jspecify.annotations.NullMarked;
