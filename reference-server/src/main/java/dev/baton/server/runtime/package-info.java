/**
 * The parts that {@code ServerAssembly} creates to connect the driver, the ports and the files of a running server. This
 * package is not exported.
 *
 * <ul>
 *   <li>{@link dev.baton.server.runtime.LocalServerInfo} gives operators information about the process and its options.
 *   <li>{@link dev.baton.server.runtime.CertificateMonitor} reports certificates that expire or cannot be reloaded.
 *   <li>{@link dev.baton.server.runtime.DynamicConfigWriter} and {@link dev.baton.server.runtime.AddressChangeHandler}
 *       react to a reconfiguration.
 * </ul>
 */
@NullMarked
package dev.baton.server.runtime;

import org.jspecify.annotations.NullMarked;
