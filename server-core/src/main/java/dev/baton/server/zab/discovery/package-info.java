/**
 * Epoch agreement: the new leader learns which epochs its learners have accepted, and a quorum promises it a new one.
 */
@NullMarked
package dev.baton.server.zab.discovery;

import org.jspecify.annotations.NullMarked;
