/**
 * Stores the transaction log and the snapshots in files, and recovers the data tree from them. This package implements
 * the interfaces of {@code dev.baton.server.storage} with ZooKeeper's file formats, so Baton and Apache ZooKeeper can
 * each start with the files of the other.
 *
 * <p>Each file is written by one thread at a time:
 *
 * <ul>
 *   <li>The <em>log thread</em> writes the log files.
 *   <li>The <em>snapshot thread</em> writes snapshots and deletes the files that a purge removes.
 *   <li>The <em>ahead thread</em> preallocates the next log file under light load, which makes syncs faster.
 *   <li>The <em>marks thread</em> rewrites {@code baton-ensemble} if no commit has to wait for that.
 * </ul>
 *
 * <p>A file becomes visible only by a rename, which is durable once the directory is synced. A failed write
 * or sync is fatal to the storage and is not retried, because the operating system may have dropped the data.
 *
 * @see dev.baton.server.storage.Storage
 */
@NullMarked
package dev.baton.server.file;

import org.jspecify.annotations.NullMarked;
