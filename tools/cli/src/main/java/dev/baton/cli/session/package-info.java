/** The commands for client sessions. */
@NullMarked
package dev.baton.cli.session;

import org.jspecify.annotations.NullMarked;
