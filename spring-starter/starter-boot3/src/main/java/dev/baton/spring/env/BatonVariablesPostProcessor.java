package dev.baton.spring.env;

import dev.baton.spring.config.CommandLineVariables;
import org.springframework.boot.env.EnvironmentPostProcessor;

/** Keeps the environment variables of the {@code baton} command apart from the starter's properties. */
final class BatonVariablesPostProcessor extends CommandLineVariables implements EnvironmentPostProcessor {}
