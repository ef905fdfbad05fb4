package dev.baton.spring.recipes;

import dev.baton.data.InternalApi;
import java.util.stream.Stream;

/** A bean that runs recipes and exposes them to the actuator endpoint. */
@InternalApi
public interface RecipeSource {
    /** Returns the recipes that are currently running. */
    Stream<?> recipes();
}
