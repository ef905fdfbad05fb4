/**
 * What the annotations have in common: adding an interceptor to a bean, checking that it will take effect, and keeping
 * a lease current until the method's result is complete. Not part of the API.
 */
@NullMarked
package dev.baton.spring.intercept;

import org.jspecify.annotations.NullMarked;
