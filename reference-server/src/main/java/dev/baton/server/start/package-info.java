/**
 * The parts of the startup that {@code ServerAssembly} runs in order. This package is not exported.
 *
 * <ul>
 *   <li>{@link dev.baton.server.start.OptionMapper} checks the options and converts them into the settings of each
 *       part.
 *   <li>{@link dev.baton.server.start.PortChecks} and {@link dev.baton.server.start.DataChecks} check that this server
 *       may use the data directory, and {@link dev.baton.server.start.ActiveMembers} chooses its member list.
 * </ul>
 */
@NullMarked
package dev.baton.server.start;

import org.jspecify.annotations.NullMarked;
