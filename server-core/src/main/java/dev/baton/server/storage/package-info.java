/**
 * The interfaces between the server state machine and the disk. After recovery, a single queue executes storage
 * operations in order and reports their results to the event loop. Snapshots are written separately. This package does
 * no file I/O: the server implements the interfaces, and the simulation runs that implementation on a simulated disk.
 */
@NullMarked
package dev.baton.server.storage;

import org.jspecify.annotations.NullMarked;
