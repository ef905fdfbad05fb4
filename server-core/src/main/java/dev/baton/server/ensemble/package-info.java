/**
 * The configuration of an ensemble. Members exchange it as text, and {@code /zookeeper/config} and dynamic
 * configuration files contain the same text. This package contains only value types.
 *
 * @see dev.baton.server.ensemble.EnsembleConfig
 */
@NullMarked
package dev.baton.server.ensemble;

import org.jspecify.annotations.NullMarked;
