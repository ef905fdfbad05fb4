package dev.baton.spring.recipes;

import dev.baton.data.InternalApi;

/** A bean that is notified when the application starts a recipe, for example to register its meters. */
@InternalApi
public interface RecipeListener {
    /** Called when a recipe has started. May be called more than once for the same recipe. */
    void onStarted(Object recipe);

    /** Called when a configuration change has disabled a recipe, while the application keeps running. */
    default void onDisabled(Object recipe) {}
}
