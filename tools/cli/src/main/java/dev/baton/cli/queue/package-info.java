/** The commands for work queues. */
@NullMarked
package dev.baton.cli.queue;

import org.jspecify.annotations.NullMarked;
