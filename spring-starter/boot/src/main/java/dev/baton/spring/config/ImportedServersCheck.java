package dev.baton.spring.config;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.ServerAddress;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Fails startup if the application connects to a different ensemble than the one it imported its configuration from.
 * Otherwise a test with a container could create its beans from the production configuration.
 *
 * <p>The address comes from a bean, so the check runs as soon as beans can be created, before any of the application's
 * own beans.
 */
final class ImportedServersCheck implements BeanFactoryInitializer<ListableBeanFactory>, BeanPostProcessor {
    /**
     * Spring Boot's web server factory type, or null if it is not on the class path. It is a separate module in Spring
     * Boot 4.
     */
    private static final @Nullable Class<?> WEB_SERVER_FACTORY =
            find("org.springframework.boot.web.server.WebServerFactory");

    private final ListableBeanFactory beans;
    private final ConfigurableEnvironment environment;

    ImportedServersCheck(ListableBeanFactory beans, ConfigurableEnvironment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /**
     * Runs the check early in a web application, because the web server creates its filters and their dependencies
     * before Spring calls {@link #initialize}.
     */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (WEB_SERVER_FACTORY != null && WEB_SERVER_FACTORY.isInstance(bean)) {
            initialize(beans);
        }
        return bean;
    }

    private static @Nullable Class<?> find(String name) {
        ClassLoader loader = ImportedServersCheck.class.getClassLoader();
        return ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : null;
    }

    @Override
    public void initialize(ListableBeanFactory unused) {
        BatonPropertySource.in(environment).stream()
                // Skip sources that were not read at startup. The application's own client will read them, so they
                // cannot come from a different ensemble.
                .flatMap(source -> Stream.ofNullable(source.imported()))
                .flatMap(imported -> Stream.ofNullable(imported.connectString()))
                .distinct()
                .forEach(connectString -> check(Address.parse(connectString)));
    }

    private void check(Address imported) {
        if (beans.containsBean("batonClientLifecycle")) {
            // Do not create the starter's client yet, because its customizers can depend on any bean.
            BatonConnectionDetails details = beans.getBean(BatonConnectionDetails.class);
            requireSame(imported, Address.parse(details.getConnectString()), details.describeSource());
        } else {
            requireSame(imported, Address.of(beans.getBean(BatonClient.class)), "the application's BatonClient bean");
        }
    }

    private static void requireSame(Address imported, Address used, String origin) {
        if (!used.mayBeSameAs(imported)) {
            throw new BatonConfigurationException(
                    "spring.config.import",
                    null,
                    "the import connects to " + imported + ", but the application connects to " + used
                            + " (set by " + origin
                            + "). The import runs before BatonConnectionDetails beans and dynamic"
                            + " test properties are available",
                    "Set baton.connect-string to the application's address. In a test, use @BatonTest or"
                            + " put the @ServiceConnection container in a static field of the test class. To start"
                            + " without the imported configuration, set baton.config.enabled=false.");
        }
    }

    /**
     * The parsed address of an ensemble.
     *
     * @param servers the servers; empty if a host provider supplies them
     * @param srvName the connect string without its chroot if it begins with {@code dns-srv://}, and otherwise empty
     */
    private record Address(List<ServerAddress> servers, String srvName, String chroot) {
        private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "::1");

        static Address parse(String connectString) {
            ClientOptions options = ClientOptions.of(connectString);
            String srvName = options.servers().isEmpty() ? connectString.replaceFirst("(?<=[^:/])/.*", "") : "";
            return new Address(options.servers(), srvName, options.chroot());
        }

        static Address of(BatonClient client) {
            RecipeContext context = RecipeContext.of(client);
            String root = context.serverPath("/");
            return new Address(context.initialServers(), "", root.equals("/") ? "" : root);
        }

        /**
         * Returns whether two addresses may refer to the same ensemble. A server belongs to only one ensemble, so one
         * server in common is enough.
         */
        boolean mayBeSameAs(Address other) {
            return chroot.equals(other.chroot) && (names().isEmpty() || !Collections.disjoint(names(), other.names()));
        }

        private List<String> names() {
            if (!srvName.isEmpty()) {
                return List.of(srvName.toLowerCase(Locale.ROOT));
            }
            return servers.stream()
                    .map(server -> LOOPBACK.contains(server.host())
                            ? "localhost:" + server.port()
                            : server.toString().toLowerCase(Locale.ROOT))
                    .toList();
        }

        @Override
        public String toString() {
            return servers.stream().map(ServerAddress::toString).collect(Collectors.joining(",", srvName, chroot));
        }
    }
}
