package dev.baton.spring.config;

import org.springframework.boot.EnvironmentPostProcessor;

/** Stands in for the subclass in each starter, which this module cannot depend on. */
final class TestVariablesPostProcessor extends CommandLineVariables implements EnvironmentPostProcessor {}
