/** The tables and the relay behind {@code JdbcOutbox}. */
@NullMarked
package dev.baton.bindings.jdbc.internal.outbox;

import org.jspecify.annotations.NullMarked;
