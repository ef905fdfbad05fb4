package dev.baton.spring.transaction;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.internal.AotBuild;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Spring Boot's entity manager for a whole web request, whose stale entities neither a lock nor the fence detects. */
public final class OpenInView {
    private static final String PROPERTY = "spring.jpa.open-in-view";

    private OpenInView() {}

    /** Like {@link #requireExplicit}, for a lock that is taken in code, after startup. */
    public static void requireExplicitAtCall(BeanFactory beans) {
        try {
            requireExplicit(beans);
        } catch (BatonConfigurationException e) {
            throw new IllegalStateException(e.getMessage() + ". " + e.action(), e); // only startup prints the action
        }
    }

    /** Like {@link #requireExplicitAtCall}, but only if this thread keeps an entity manager between transactions. */
    static void requireExplicitInRequest(BeanFactory beans) {
        if (Transactions.hasJpa()
                && TransactionSynchronizationManager.getResourceMap().values().stream()
                        .anyMatch(bound -> bound instanceof EntityManagerHolder holder
                                && !holder.isSynchronizedWithTransaction())) {
            requireExplicitAtCall(beans);
        }
    }

    /** Fails if open-in-view is enabled only by Spring Boot's default, or by an AOT build. */
    public static void requireExplicit(BeanFactory beans) {
        if (!beans.containsBean("openEntityManagerInViewInterceptor")) {
            return;
        }
        String value = beans.getBean(Environment.class).getProperty(PROPERTY);
        if (value == null) {
            throw new BatonConfigurationException(
                    PROPERTY,
                    null,
                    "it is enabled by default, so locked code reuses the entities that its web request has loaded"
                            + " before the lock, and can overwrite another holder's update",
                    "Set " + PROPERTY + "=false. If you need it, set it to true, and call EntityManager.refresh on the"
                            + " entities that you use under a lock.");
        }
        if (!Boolean.parseBoolean(value)) {
            AotBuild.refuseLateProperty(PROPERTY, value);
        }
    }
}
