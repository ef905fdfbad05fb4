/** Stops external commands together with the processes that they have started. */
@NullMarked
package dev.baton.cli.process;

import org.jspecify.annotations.NullMarked;
