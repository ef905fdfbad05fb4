package dev.baton.spring.queue;

import dev.baton.client.internal.SafeLogger;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.transaction.Transactions;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/**
 * Fails the startup if {@code baton.outbox.enabled} is not set, but a bean has a call that needs it. It reads the constant
 * pools of the beans' classes, which also have the calls in lambdas and the method references. What it cannot see, as in a
 * native image, {@link QueueTemplate} refuses at the first call.
 *
 * <p>It never turns the outbox on, because a release that drops its last call would then strand the waiting tasks.
 */
final class OutboxCheck implements SmartInitializingSingleton {
    private static final SafeLogger LOG = SafeLogger.of(OutboxCheck.class);
    private static final String TEMPLATE = QueueTemplate.class.getName().replace('.', '/');
    private static final String TEMPLATE_BEAN = "batonQueueTemplate";
    private static final String PUT = "putAfterCommit";
    private static final Set<String> TASK_METHODS =
            Set.of("schedule", "scheduleIfAbsent", "runNow", "cancel", "findTask", "listTasks", "countTasks");

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;

    OutboxCheck(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    @Override
    public void afterSingletonsInstantiated() {
        // A mock has either displaced Baton's bean, or taken its name and has no values in its fields.
        if (beans.containsBeanDefinition(TEMPLATE_BEAN)
                && beans.getBean(TEMPLATE_BEAN, QueueTemplate.class).isOutboxUndecided
                && environment.getProperty("baton.enabled", boolean.class, true)) {
            Set<String> seen = new HashSet<>();
            Annotated.beanTypes(beans).forEach((name, type) -> {
                // If the bean has an interface-based proxy, its type hides the target class.
                Object singleton = beans.getSingleton(name);
                checkHierarchy(name, singleton == null ? null : AopProxyUtils.ultimateTargetClass(singleton), seen);
                checkHierarchy(name, type, seen);
            });
        }
    }

    private void checkHierarchy(String bean, @Nullable Class<?> type, Set<String> seen) {
        if (type == null || isOfFramework(type)) {
            return;
        }
        checkClass(bean, type, type.getName().replace('.', '/'), seen);
        checkHierarchy(bean, type.getSuperclass(), seen);
        for (Class<?> implemented : type.getInterfaces()) {
            checkHierarchy(bean, implemented, seen);
        }
    }

    private static boolean isOfFramework(Class<?> type) {
        String name = type.getName();
        return name.startsWith("java.")
                || name.startsWith("org.springframework.")
                || (name.startsWith("dev.baton.spring.")
                        && Objects.equals(
                                type.getProtectionDomain().getCodeSource(),
                                QueueTemplate.class.getProtectionDomain().getCodeSource()));
    }

    /** Checks a class or one that is nested in it, given by its internal name. */
    private void checkClass(String bean, Class<?> outer, String name, Set<String> seen) {
        if (!seen.add(name)) {
            return;
        }
        String nested = outer.getName().replace('.', '/') + "$";
        for (MemberRefEntry member : membersUsedBy(outer, name)) {
            String owner = member.owner().asInternalName();
            if (owner.equals(TEMPLATE)) {
                checkCall(bean, name, member.name().stringValue());
            } else if (owner.startsWith(nested)) {
                // A nested class that the code does not use may be a bean of another profile.
                checkClass(bean, outer, owner, seen);
            }
        }
    }

    private static List<MemberRefEntry> membersUsedBy(Class<?> neighbor, String name) {
        List<MemberRefEntry> members = new ArrayList<>();
        try (InputStream in = neighbor.getResourceAsStream("/" + name + ".class")) {
            if (in != null) { // a generated class has no file
                for (PoolEntry entry : ClassFile.of().parse(in.readAllBytes()).constantPool()) {
                    if (entry instanceof MemberRefEntry member) {
                        members.add(member);
                    }
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("cannot read the class {}, so its use of the outbox shows only at the first call", name, e);
        }
        return members;
    }

    private void checkCall(String bean, String caller, String method) {
        if (TASK_METHODS.contains(method) || (method.equals(PUT) && hasTransactionManager())) {
            throw new BatonConfigurationException(
                    TransactionalOutbox.ENABLED,
                    null,
                    "it is not set, but the bean " + bean + " calls QueueTemplate." + method + " in "
                            + ClassUtils.convertResourcePathToClassName(caller),
                    "Set " + TransactionalOutbox.ENABLED + "=true, and add the script for your database to your"
                            + " migrations: dev/baton/bindings/jdbc/outbox-*.sql in baton-client-bindings. Set it to false "
                            + (method.equals(PUT)
                                    ? "to accept that a crash or an outage right after a commit loses the item."
                                    : "if this application never makes the call, which then fails."));
        }
    }

    private boolean hasTransactionManager() {
        return Transactions.areAvailable()
                && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                                        beans, PlatformTransactionManager.class, true, false)
                                .length
                        > 0;
    }
}
