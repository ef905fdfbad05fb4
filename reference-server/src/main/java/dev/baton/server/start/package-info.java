/**
 * Startup logic for {@code BatonServer}. This package is not exported.
 *
 * <ul>
 *   <li>{@link dev.baton.server.start.OptionMapper} checks the options and converts them into the settings of each
 *       part.
 *   <li>{@link dev.baton.server.start.DirectoryOwner} checks that the data directory belongs to this server.
 *   <li>{@link dev.baton.server.start.LocalServerInfo} gives operators information about the process and its options.
 *   <li>{@link dev.baton.server.start.DynamicConfigWriter} and {@link dev.baton.server.start.AddressChangeHandler}
 *       react to a reconfiguration.
 * </ul>
 */
@NullMarked
package dev.baton.server.start;

import org.jspecify.annotations.NullMarked;
