package dev.baton.spring.recipes;

/** A bean that is notified when the application starts a recipe, for example to register its meters. */
public interface RecipeListener {
    /** Reports a recipe that has started. The same recipe can be reported more than once. */
    void onStarted(Object recipe);
}
