/**
 * The admin answers that the server and the command-line tool share: one record for each answer that both of them write,
 * or that the tool reads. {@link dev.baton.server.admin.contract.Fields} converts them. The web console's JavaScript reads
 * the same fields.
 *
 * <p>The tool also asks servers of the last release. So a component that is added to an answer which the tool reads
 * must be {@code @Nullable}.
 */
@NullMarked
package dev.baton.server.admin.contract;

import org.jspecify.annotations.NullMarked;
