package dev.baton.spring.transaction;

import dev.baton.spring.internal.PostProcessorConfiguration;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.transaction.TransactionExecutionListener;

/** Imported by each feature that runs methods under a lease, so that none of them can be used without the guard. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(TransactionExecutionListener.class)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
public class TransactionGuardConfiguration extends PostProcessorConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    TransactionGuard batonTransactionGuard() {
        if (beans().containsLocalBean(Fence.FACTORY_BEAN_NAME)) {
            return new TransactionGuard(beans(), beans().getBean(Fence.FACTORY_BEAN_NAME, Fence.Factory.class));
        }
        return new TransactionGuard(beans(), null);
    }
}
