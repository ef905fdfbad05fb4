package dev.baton.spring.docs;

import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/** The application used by the example in the testing guide. */
@SpringBootConfiguration(proxyBeanMethods = false)
@ImportAutoConfiguration(BatonAutoConfiguration.class)
class OrderApplication {}
