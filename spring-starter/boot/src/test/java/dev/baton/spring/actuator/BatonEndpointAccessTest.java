package dev.baton.spring.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.util.List;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.jmx.JmxEndpointAutoConfiguration;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.EndpointsSupplier;
import org.springframework.boot.actuate.endpoint.Operation;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.jmx.JmxEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.web.ExposableWebEndpoint;
import org.springframework.boot.actuate.endpoint.web.WebEndpointHttpMethod;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Checks which operations Spring Boot offers over HTTP and JMX. */
@ExtendWith(OutputCaptureExtension.class)
class BatonEndpointAccessTest {
    private final ReactiveWebApplicationContextRunner runner = new ReactiveWebApplicationContextRunner()
            .withInitializer(
                    context -> context.getEnvironment().setConversionService(new ApplicationConversionService()))
            .withConfiguration(AutoConfigurations.of(
                    BatonAutoConfiguration.class,
                    BatonEndpointAutoConfiguration.class,
                    EndpointAutoConfiguration.class,
                    WebEndpointAutoConfiguration.class,
                    JmxEndpointAutoConfiguration.class))
            .withBean(MBeanServer.class, () -> MBeanServerFactory.newMBeanServer())
            .withPropertyValues(
                    "management.endpoints.web.exposure.include=*",
                    "management.endpoints.jmx.exposure.include=*",
                    "spring.jmx.enabled=true",
                    "baton.connect-string=127.0.0.1:1",
                    "baton.close-timeout=1ms");

    @Endpoint(id = "other")
    static class OtherEndpoint {
        @WriteOperation
        public void write() {}
    }

    private static List<OperationType> operationsOf(String id, EndpointsSupplier<?> endpoints) {
        return endpoints.getEndpoints().stream()
                .filter(endpoint -> endpoint.getEndpointId().toString().equals(id))
                .flatMap(endpoint -> endpoint.getOperations().stream())
                .map(Operation::getType)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "unrelated=true, false, ",
        "endpoint.baton.access=unrestricted, true, ",
        "endpoints.access.default=unrestricted, true, ",
        "endpoints.access.default=unrestricted endpoints.access.max-permitted=read-only, false, ",
        "endpoints.access.default=unrestricted endpoint.baton.access=read-only, false, ",
        "endpoint.baton.enabled=true, false, Replace it with management.endpoint.baton.access",
        "endpoint.baton.enabled=true endpoints.access.default=none, false, Replace it with",
        "endpoint.baton.enabled=true endpoints.access.default=unrestricted, true, ",
        "endpoints.enabled-by-default=true, false, Set management.endpoint.baton.access",
        "endpoints.enabled-by-default=true endpoint.baton.access=read-only, false, ",
        "endpoints.enabled-by-default=true endpoint.baton.access=unrestricted, true, "
    })
    void onlyUnrestrictedAccessOpensTheWriteOperations(
            String properties, boolean writes, String advice, CapturedOutput log) {
        runner.withPropertyValues(properties.replaceAll("\\S+", "management.$0").split(" ", -1))
                .run(context -> {
                    for (var type : List.of(WebEndpointsSupplier.class, JmxEndpointsSupplier.class)) {
                        List<OperationType> operations = operationsOf("baton", context.getBean(type));
                        assertThat(operations).contains(OperationType.READ);
                        assertThat(operations.contains(OperationType.WRITE))
                                .as("writes of the %s", type.getSimpleName())
                                .isEqualTo(writes);
                    }
                });

        if (advice == null) {
            assertThat(log).doesNotContain("management.endpoint.baton.access");
        } else {
            assertThat(log).containsOnlyOnce(advice);
        }
    }

    /** The guide exempts these paths from CSRF protection. */
    @Test
    void theOperationsWithoutAJobInTheirPathRequireJson() {
        runner.withPropertyValues("management.endpoint.baton.access=unrestricted")
                .run(context -> assertThat(
                                context.getBean(WebEndpointsSupplier.class).getEndpoints())
                        .flatMap(ExposableWebEndpoint::getOperations)
                        .map(WebOperation::getRequestPredicate)
                        .filteredOn(request -> request.getPath().matches("baton/\\{kind}(/\\{action})?"))
                        .filteredOn(request -> request.getHttpMethod() == WebEndpointHttpMethod.POST)
                        .hasSize(2)
                        .allSatisfy(request -> assertThat(request.getConsumes())
                                .isNotEmpty()
                                .allMatch(type -> type.endsWith("json"))));
    }

    @Test
    void otherEndpointsKeepTheirWriteOperations() {
        runner.withPropertyValues("management.endpoints.enabled-by-default=true")
                .withBean(OtherEndpoint.class)
                .run(context -> assertThat(operationsOf("other", context.getBean(WebEndpointsSupplier.class)))
                        .containsExactly(OperationType.WRITE));
    }
}
