package dev.baton.spring.fence;

import java.util.Objects;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.jdbc.DataSourceUnwrapper;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadata;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;

/** Shows the bare pool to Spring Boot's providers. For HikariCP, they read a private field, which is empty in a proxy. */
record PoolMetadata(ObjectProvider<DataSourcePoolMetadataProvider> providers)
        implements DataSourcePoolMetadataProvider {
    @Override
    public @Nullable DataSourcePoolMetadata getDataSourcePoolMetadata(DataSource source) {
        // The pool of a scoped proxy changes, so the metadata must not keep it.
        DataSourceProxies.Fenced fenced = source instanceof ScopedObject
                ? null
                : DataSourceUnwrapper.unwrap(source, DataSourceProxies.Fenced.class);
        if (fenced == null) {
            return null;
        }
        return Stream.concat(
                        Stream.of(this),
                        providers.orderedStream().filter(other -> other != this)) // a router's pool is a bean too
                .map(provider -> provider.getDataSourcePoolMetadata((DataSource) fenced.getWrappedObject()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
