/** JDBC, Jackson and Micrometer integrations for the client and the recipes. Each class needs only its own library. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // Micrometer has no module descriptors
module dev.baton.bindings {
    requires transitive dev.baton.client;
    requires static transitive dev.baton.recipes;
    requires static transitive java.sql;
    // Not transitive, or an application would need both versions of Jackson to compile.
    requires static com.fasterxml.jackson.databind;
    requires static tools.jackson.databind;
    requires static transitive micrometer.core;
    requires static transitive micrometer.observation;
    requires static org.jspecify;

    exports dev.baton.bindings.jdbc;
    exports dev.baton.bindings.json;
    exports dev.baton.bindings.metrics;
}
