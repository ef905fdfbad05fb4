package dev.baton.data;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type or member that is public only because Baton's other packages or a framework need it. Any release can
 * change or remove it, so applications should not use it. On a type, it also applies to the members and nested types.
 *
 * <p>On the constructor of a record, it means that any release can add components. The accessors stay compatible, but
 * calls of the constructor and record patterns do not.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.TYPE, ElementType.CONSTRUCTOR, ElementType.METHOD, ElementType.FIELD})
public @interface InternalApi {}
