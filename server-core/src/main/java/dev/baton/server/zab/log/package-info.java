/**
 * A member's in-memory view of its history: the zxids in the log, the recent entries, and how far they have been
 * proposed, persisted, committed and applied. This package knows nothing about messages, peers or clocks.
 */
@NullMarked
package dev.baton.server.zab.log;

import org.jspecify.annotations.NullMarked;
