/**
 * The interfaces between the core and a disk. Recovery comes first. Later, one queue executes operations in order, and
 * reports them as inputs of the event loop. Snapshots have separate sinks. This package uses no files. The reference
 * server implements it, and the simulation runs that implementation on a simulated disk.
 */
@NullMarked
package dev.baton.server.storage;

import org.jspecify.annotations.NullMarked;
