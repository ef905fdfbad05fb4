/**
 * The configuration of an ensemble. Members send its text to each other. {@code /zookeeper/config} and dynamic
 * configuration files contain the same text. This package only has values. An application that embeds a member passes
 * them to the options of the server.
 *
 * @see dev.baton.server.ensemble.EnsembleConfig
 */
@NullMarked
package dev.baton.server.ensemble;

import org.jspecify.annotations.NullMarked;
