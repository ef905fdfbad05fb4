package dev.baton.spring.docs;

import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.queue.BatonOutboxAutoConfiguration;
import dev.baton.spring.queue.BatonQueueAutoConfiguration;
import java.time.Clock;
import javax.sql.DataSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.PropertySource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** The application used by the examples in the testing guide. */
@SpringBootConfiguration(proxyBeanMethods = false)
@ImportAutoConfiguration({
    BatonAutoConfiguration.class,
    BatonQueueAutoConfiguration.class,
    BatonOutboxAutoConfiguration.class
})
@EnableTransactionManagement
@Import(Purchases.class)
@PropertySource("classpath:docs/orders.properties")
class OrderApplication {
    @Bean
    DataSource source() {
        return new EmbeddedDatabaseBuilder()
                .setType(EmbeddedDatabaseType.H2)
                .generateUniqueName(true)
                .addScript("docs/orders.sql")
                .build();
    }

    @Bean
    JdbcTransactionManager transactions(DataSource source) {
        return new JdbcTransactionManager(source);
    }

    @Bean
    JdbcClient database(DataSource source) {
        return JdbcClient.create(source);
    }

    @Bean
    Clock clock() {
        return Clock.systemUTC();
    }
}
