/** The fence without a table, and the check of a holder that it shares with {@code JdbcFence}. */
@NullMarked
package dev.baton.bindings.jdbc.internal.fence;

import org.jspecify.annotations.NullMarked;
