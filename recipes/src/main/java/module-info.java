/** Distributed locks, leader election and the other recipes. The state machines and drivers are not part of the API. */
@SuppressWarnings("module") // the starter is built later
module dev.baton.recipes {
    requires transitive dev.baton.client;
    requires com.fasterxml.jackson.core;
    requires org.slf4j;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports dev.baton.recipes;
    exports dev.baton.recipes.atomic;
    exports dev.baton.recipes.barrier;
    exports dev.baton.recipes.config;
    exports dev.baton.recipes.discovery;
    exports dev.baton.recipes.group;
    exports dev.baton.recipes.internal.json to
            dev.baton.spring;
    exports dev.baton.recipes.internal.starter to
            dev.baton.spring;
    exports dev.baton.recipes.leader;
    exports dev.baton.recipes.lock;
    exports dev.baton.recipes.node;
    exports dev.baton.recipes.queue;
    exports dev.baton.recipes.scheduler;
}
