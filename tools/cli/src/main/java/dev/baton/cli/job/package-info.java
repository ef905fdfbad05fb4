/** The commands for scheduled jobs. */
@NullMarked
package dev.baton.cli.job;

import org.jspecify.annotations.NullMarked;
