/**
 * Support for relational databases: fences that keep former lock holders out, and a transactional outbox for work
 * queues. Requires {@code baton-recipes}.
 */
@NullMarked
package dev.baton.bindings.jdbc;

import org.jspecify.annotations.NullMarked;
