/** Fencing for relational databases, which keeps former lock holders out. Requires {@code baton-recipes}. */
@NullMarked
package dev.baton.bindings.jdbc;

import org.jspecify.annotations.NullMarked;
