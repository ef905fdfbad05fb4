/**
 * Service discovery for Spring Cloud: registers the application, and finds the instances of other services. The znode
 * layout is that of Spring Cloud Zookeeper, so applications using either library can discover each other.
 */
@NullMarked
package dev.baton.spring.discovery;

import org.jspecify.annotations.NullMarked;
