package dev.baton.spring.transaction;

import dev.baton.spring.intercept.GuardedCall;
import java.lang.reflect.Method;
import org.springframework.beans.factory.BeanFactory;

/** Lets a feature ask for the fence, whether or not spring-tx and spring-jdbc are present. */
public final class Fences {
    public static final String REACTIVE_BEAN_NAME = "batonR2dbcCheck";

    private Fences() {}

    /** Learns of the reactive methods that rely on a fence. There is a bean only with R2DBC. */
    @FunctionalInterface
    public interface Reactive {
        void require(Method method);
    }

    /** Notes that a method relies on the fence; see {@link Fence.Factory#require}. */
    public static void require(BeanFactory beans, Method method) {
        if (beans.containsBean(Fence.FACTORY_BEAN_NAME)) {
            beans.getBean(Fence.FACTORY_BEAN_NAME, Fence.Factory.class).require();
        }
        if (beans.containsBean(REACTIVE_BEAN_NAME) && GuardedCall.isReactive(method)) {
            beans.getBean(REACTIVE_BEAN_NAME, Reactive.class).require(method);
        }
    }
}
