package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class UriTemplateTest {
    private static final ServiceInstance PLAIN = ServiceInstance.of("shop", "i1", "10.0.0.1", 80);

    @Test
    void theUriFollowsTheTemplate() {
        ServiceInstance instance =
                PLAIN.withUriTemplate("{scheme}://{address}:{port}/{name}/{ id }?type={service-type}");
        assertThat(instance.uri()).hasToString("http://10.0.0.1:80/shop/i1?type=dynamic");
        assertThat(instance.withSslPort(443)
                        .withUriTemplate("{scheme}://{address}:{ssl-port}/a b")
                        .uriSpec())
                .contains("/a b");
        assertThat(instance.withSslPort(443)
                        .withUriTemplate("{scheme}://{address}:{ssl-port}")
                        .uri())
                .hasToString("https://10.0.0.1:443");
        assertThat(instance.withUriTemplate(null).uri()).hasToString("http://10.0.0.1:80");
    }

    /** Expands a template in the JSON format that Curator writes, including fields that Baton does not know. */
    @Test
    void curatorsTemplatesWork() throws IOException {
        String json =
                "{\"name\":\"s\",\"id\":\"i\",\"address\":\"::1\",\"port\":8080,\"registrationTimeUTC\":12,\"uriSpec\":{\"x\":[1],"
                        + "\"parts\":[{\"value\":\"ws://\",\"variable\":false},{\"value\":\"address\",\"variable\":true},"
                        + "{\"value\":\":\",\"variable\":false},{\"variable\":true,\"value\":\"port\"},{\"value\":\"/\",\"variable\":false},{\"value\":\"registration-time-utc\",\"variable\":true},{\"value\":\"who"
                        + " knows\",\"variable\":true}]}}";
        ServiceInstance read = InstanceJson.read(json.getBytes(StandardCharsets.UTF_8));
        assertThat(read.uri()).hasToString("ws://[::1]:8080/12");
    }

    @Test
    void aTemplateWithoutAValidResultIsRejected() {
        assertThatThrownBy(() -> PLAIN.withUriTemplate("{scheme://{address}"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> PLAIN.withUriTemplate("no address").uri())
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> PLAIN.withUriTemplate("{scheme")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anUnknownVariableIsRejected() {
        assertThatThrownBy(() -> PLAIN.withUriTemplate("http://{host}:{port}/api"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("'host'", "address", "ssl-port");
    }

    @Test
    void curatorsEscapesForBracesAreAccepted() {
        ServiceInstance instance = PLAIN.withUriTemplate("{[}{registration-time-utc}{]}");

        assertThat(UriTemplate.expand(instance.uriSpec(), instance))
                .isEqualTo("{" + PLAIN.registrationTimeMillis() + "}");
    }
}
