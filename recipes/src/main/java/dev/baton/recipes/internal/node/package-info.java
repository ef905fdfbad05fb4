/**
 * Code shared by the recipes for single znodes and their children. {@link dev.baton.recipes.internal.node.NodeUpdate}
 * updates a znode, {@link dev.baton.recipes.internal.node.NodeWatch} watches one, and
 * {@link dev.baton.recipes.internal.node.MaintainedNode} keeps one in existence.
 * {@link dev.baton.recipes.internal.node.ChildrenSnapshots} tracks the children of a znode. All of them follow the
 * threading rule of {@link dev.baton.client.internal.recipe.RecipeContext}.
 *
 * <p>This package is not part of the API and can change at any time.
 */
@NullMarked
package dev.baton.recipes.internal.node;

import org.jspecify.annotations.NullMarked;
