/**
 * Recipes for a single znode. {@link dev.baton.recipes.node.NodeValue} is a typed value that clients can read, update
 * and watch. {@link dev.baton.recipes.node.PersistentNode} is an ephemeral znode that a process maintains across
 * sessions.
 */
@NullMarked
package dev.baton.recipes.node;

import org.jspecify.annotations.NullMarked;
