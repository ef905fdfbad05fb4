/** The commands for backups, for the past of an ensemble, and for undoing changes. */
@NullMarked
package dev.baton.cli.backup;

import org.jspecify.annotations.NullMarked;
