/** JDBC, Jackson and Micrometer integrations for the client and the recipes. Each class needs only its own library. */
// Micrometer has no module descriptors, and the starter is built later.
@SuppressWarnings({"requires-automatic", "module"})
module dev.baton.bindings {
    requires transitive dev.baton.client;
    requires static transitive java.sql;
    // Not transitive, or an application would need all of these to compile.
    requires static dev.baton.recipes;
    requires static com.fasterxml.jackson.databind;
    requires static tools.jackson.databind;
    requires static micrometer.core;
    requires static micrometer.observation;
    requires static org.jspecify;

    exports dev.baton.bindings.jdbc;
    exports dev.baton.bindings.jdbc.internal.databases to
            dev.baton.spring;
    exports dev.baton.bindings.jdbc.internal.fence to
            dev.baton.spring;
    exports dev.baton.bindings.json;
    exports dev.baton.bindings.json.internal to
            dev.baton.spring;
    exports dev.baton.bindings.metrics;
}
