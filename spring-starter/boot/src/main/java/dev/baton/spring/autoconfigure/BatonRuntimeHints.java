package dev.baton.spring.autoconfigure;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;

/** Tells a native image what the starter finds by name, where Spring cannot derive that from beans and annotations. */
final class BatonRuntimeHints implements RuntimeHintsRegistrar {
    /** The starter asks at run time whether these classes exist. */
    private static final List<String> OPTIONAL_CLASSES = List.of(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            "org.springframework.test.context.transaction.TestTransaction",
            "io.netty.channel.IoHandlerFactory");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        hints.resources().registerPattern(SpringBootVersionCheck.STARTER_FILE);
        OPTIONAL_CLASSES.forEach(name -> hints.reflection().registerTypeIfPresent(loader, name));
        // The key of @ClusterLock reads its properties as #root.
        hints.reflection()
                .registerTypeIfPresent(
                        loader, "dev.baton.spring.annotation.LockRequest$Root", MemberCategory.INVOKE_PUBLIC_METHODS);
        // The import of a configuration binds these before any bean exists, and also if they are no beans.
        BindableRuntimeHintsRegistrar.forTypes(
                        BatonProperties.class,
                        SslProperties.class,
                        ClassUtils.resolveClassName("dev.baton.spring.config.BatonConfigProperties", loader))
                .registerHints(hints);
    }
}
