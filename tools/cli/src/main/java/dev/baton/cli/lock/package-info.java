/** The commands for locks. */
@NullMarked
package dev.baton.cli.lock;

import org.jspecify.annotations.NullMarked;
