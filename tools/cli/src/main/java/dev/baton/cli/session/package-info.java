/** The commands for sessions of clients. */
@NullMarked
package dev.baton.cli.session;

import org.jspecify.annotations.NullMarked;
