/**
 * Group membership and partition assignment. {@link dev.baton.recipes.group.ProcessGroup} shows which processes are
 * present, and {@link dev.baton.recipes.group.PartitionAssigner} distributes work among them.
 *
 * <p>Each member is an ephemeral znode {@code <path>/<id>} that holds the member's data, as in Curator's
 * {@code GroupMember}.
 */
@NullMarked
package dev.baton.recipes.group;

import org.jspecify.annotations.NullMarked;
