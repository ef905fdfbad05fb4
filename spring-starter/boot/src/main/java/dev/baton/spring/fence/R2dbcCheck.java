package dev.baton.spring.fence;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.transaction.Fence;
import dev.baton.spring.transaction.Fences;
import io.r2dbc.spi.ConnectionFactory;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Refuses reactive locks and leaders in an application with R2DBC, whose connections no fence reaches. */
final class R2dbcCheck implements Fences.Reactive, SmartInitializingSingleton {
    private final ListableBeanFactory beans;
    private final BatonFenceProperties properties;
    private volatile @Nullable Method method;
    private volatile boolean initialized;

    R2dbcCheck(ListableBeanFactory beans, BatonFenceProperties properties) {
        this.beans = beans;
        this.properties = properties;
    }

    @Override
    public void require(Method reactive) {
        method = reactive;
        check();
    }

    @Override
    public void afterSingletonsInstantiated() {
        initialized = true;
        check();
    }

    /** The annotations of lazy beans can be found before or after the singletons exist. */
    private void check() {
        Method reactive = method;
        if (reactive == null
                || !initialized
                || properties.enabled() != null
                || !properties.transactionManagers().isEmpty()
                || beans.getBeanNamesForType(BatonClient.class).length == 0
                || beans.getBeanProvider(ConnectionFactory.class).stream().allMatch(R2dbcCheck::isEmbedded)) {
            return;
        }
        throw new BatonConfigurationException(
                Fence.ENABLED,
                null,
                "the reactive method " + reactive.getDeclaringClass().getSimpleName() + "." + reactive.getName()
                        + " relies on the fence, but R2DBC cannot be fenced",
                "To go on without a fence for R2DBC, list the JDBC transaction managers in "
                        + BatonFenceProperties.MANAGERS + ", which keep theirs, or set " + Fence.ENABLED + "=false."
                        + " A former holder can then overwrite its successor's update, unless you check its fencing"
                        + " token yourself.");
    }

    /** H2's driver for R2DBC is meant for a database in the application's process. */
    private static boolean isEmbedded(ConnectionFactory factory) {
        return factory.getMetadata().getName().equals("H2");
    }
}
