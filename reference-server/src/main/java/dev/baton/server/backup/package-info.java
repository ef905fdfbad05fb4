/**
 * Backups and point-in-time history, used by the {@code baton} command line. This package reads the files of a member
 * through {@link dev.baton.server.file.StoredHistory} and never changes them.
 */
@NullMarked
package dev.baton.server.backup;

import org.jspecify.annotations.NullMarked;
