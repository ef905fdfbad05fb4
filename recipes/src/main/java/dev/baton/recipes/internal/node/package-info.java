/**
 * Shared code of the recipes for single znodes and their children. {@link dev.baton.recipes.internal.node.NodeUpdate}
 * changes a znode, {@link dev.baton.recipes.internal.node.NodeWatch} follows one, and
 * {@link dev.baton.recipes.internal.node.MaintainedNode} keeps one.
 * {@link dev.baton.recipes.internal.node.ChildrenSnapshots} keeps the children of a znode current.
 * {@link dev.baton.recipes.internal.node.SerialExecutor} and {@link dev.baton.recipes.internal.node.RecipeTimer} order
 * and delay actions.
 *
 * <p>This package is not part of the API and can change at any time.
 */
@NullMarked
package dev.baton.recipes.internal.node;

import org.jspecify.annotations.NullMarked;
