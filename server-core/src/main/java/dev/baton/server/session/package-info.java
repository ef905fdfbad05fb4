/**
 * Session IDs, passwords and deadlines. This package tracks which sessions are alive and reports when they are due to
 * expire, but knows nothing about connection I/O or znodes. A session is closed only by a transaction, unless it is
 * local to this member.
 */
@NullMarked
package dev.baton.server.session;

import org.jspecify.annotations.NullMarked;
