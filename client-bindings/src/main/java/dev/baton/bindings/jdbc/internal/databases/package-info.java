/**
 * Everything that differs between databases and drivers, and the JDBC calls that the fence and the outbox share. No other
 * package asks which database it has. Each job has its own interface: {@code Dialect} for connections and scripts,
 * {@code DatabaseLocks} for the default fence, {@code FenceDialect} for the fence's table, and {@code OutboxDialect}.
 */
@NullMarked
package dev.baton.bindings.jdbc.internal.databases;

import org.jspecify.annotations.NullMarked;
