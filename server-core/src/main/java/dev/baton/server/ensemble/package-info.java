/**
 * The configuration of an ensemble. Members exchange it as text, and {@code /zookeeper/config} and dynamic
 * configuration files contain the same text. This package contains only value types, which an application that embeds a
 * member passes to the server's options.
 *
 * @see dev.baton.server.ensemble.EnsembleConfig
 */
@NullMarked
package dev.baton.server.ensemble;

import org.jspecify.annotations.NullMarked;
