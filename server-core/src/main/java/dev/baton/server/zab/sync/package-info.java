/**
 * Synchronization of a learner with the leader's history. {@link dev.baton.server.zab.sync.SyncPlan} decides what the
 * leader sends, and {@link dev.baton.server.zab.sync.SyncBuffer} holds what the learner must not log yet.
 */
@NullMarked
package dev.baton.server.zab.sync;

import org.jspecify.annotations.NullMarked;
