/** Interoperability tests with Spring Cloud Zookeeper applications. */
@NullMarked
package dev.baton.spring.interop;

import org.jspecify.annotations.NullMarked;
