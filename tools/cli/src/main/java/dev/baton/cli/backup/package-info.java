/** The commands for backups, for browsing an ensemble's history, and for undoing changes. */
@NullMarked
package dev.baton.cli.backup;

import org.jspecify.annotations.NullMarked;
