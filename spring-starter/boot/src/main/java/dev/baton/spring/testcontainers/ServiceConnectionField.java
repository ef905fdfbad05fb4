package dev.baton.spring.testcontainers;

import dev.baton.data.InternalApi;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.internal.ServiceConnectionDetails;
import dev.baton.testing.containers.BatonContainer;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * Finds the server in a static {@code @ServiceConnection} field, for {@code spring.config.import}. Spring Boot turns
 * these fields into connection details only after the import. Applications do not use this class.
 */
@InternalApi
public final class ServiceConnectionField {
    private static final boolean HAS_TEST_KIT = ClassUtils.isPresent(
            "dev.baton.testing.containers.BatonContainer", ServiceConnectionField.class.getClassLoader());

    private ServiceConnectionField() {}

    /**
     * Returns the server that a class declares or inherits, or null if there is none. Its container starts when the
     * connect string is first needed.
     */
    public static @Nullable BatonConnectionDetails find(Class<?> testClass) {
        // getFields() also includes the fields of interfaces
        List<Field> fields = new ArrayList<>(List.of(testClass.getFields()));
        ReflectionUtils.doWithFields(testClass, fields::add);
        for (Field field : fields) {
            ServiceConnection annotation = AnnotatedElementUtils.findMergedAnnotation(field, ServiceConnection.class);
            if (annotation == null || !Modifier.isStatic(field.getModifiers())) {
                continue;
            }
            ReflectionUtils.makeAccessible(field);
            if (ReflectionUtils.getField(field, null) instanceof GenericContainer<?> container) {
                Supplier<String> address = addressOf(container, annotation.name());
                if (address != null) {
                    return (ServiceConnectionDetails) () -> {
                        container.start(); // has no effect on a running container
                        return address.get();
                    };
                }
            }
        }
        return null;
    }

    /**
     * Returns a supplier of the container's address, or null if it is not supported. Accepts the same containers as the
     * connection details factories in this package.
     */
    private static @Nullable Supplier<String> addressOf(GenericContainer<?> container, String connectionName) {
        if (HAS_TEST_KIT && container instanceof BatonContainer server) {
            return server::getConnectString;
        }
        if (container instanceof EnsembleContainer servers) {
            return () -> servers.ensemble().connectString();
        }
        String name = connectionName.isEmpty()
                ? DockerImageName.parse(container.getDockerImageName()).getRepository()
                : connectionName;
        return ZooKeeperContainerConnectionDetailsFactory.NAMES.contains(name)
                ? () -> ZooKeeperContainerConnectionDetailsFactory.connectString(container)
                : null;
    }
}
