package dev.baton.spring.transaction;

import org.springframework.beans.factory.BeanFactory;

/** Lets a feature ask for the fence, whether or not spring-tx and spring-jdbc are present. */
public final class Fences {
    private Fences() {}

    /** See {@link Fence.Factory#require}. */
    public static void require(BeanFactory beans) {
        if (beans.containsBean(Fence.FACTORY_BEAN_NAME)) {
            beans.getBean(Fence.FACTORY_BEAN_NAME, Fence.Factory.class).require();
        }
    }
}
