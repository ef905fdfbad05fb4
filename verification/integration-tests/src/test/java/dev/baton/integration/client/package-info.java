/** Tests the features of Baton's client beyond single operations, on Apache's server and on Baton's. */
@org.jspecify.annotations.NullMarked
package dev.baton.integration.client;
