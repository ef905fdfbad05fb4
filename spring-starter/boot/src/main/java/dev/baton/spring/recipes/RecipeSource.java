package dev.baton.spring.recipes;

import java.util.stream.Stream;

/** A bean that runs recipes, which the actuator endpoint shows. */
public interface RecipeSource {
    /** Returns the recipes that are currently running. */
    Stream<?> recipes();
}
