/**
 * The identity of the ensemble that a history belongs to, which keeps a member from replacing its data with another
 * ensemble's.
 */
@NullMarked
package dev.baton.server.zab.identity;

import org.jspecify.annotations.NullMarked;
