package dev.baton.recipes.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.DataCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstanceJsonTest {
    private static final ServiceInstance FULL = ServiceInstance.of("orders", "o-1", "10.0.0.7", 8080)
            .withSslPort(8443)
            .withPayload("{\"@class\":\"x.Y\",\"a\":[1,2.5,null,{\"b\":true}]}")
            .withState(InstanceState.DRAINING)
            .withZone("eu-1a")
            .withWeight(30);

    @Test
    void readsWhatItWrites() throws IOException {
        assertThat(InstanceJson.read(InstanceJson.write(FULL))).isEqualTo(FULL);
        ServiceInstance plain = ServiceInstance.of("orders", "::1", 80);
        assertThat(InstanceJson.read(InstanceJson.write(plain))).isEqualTo(plain);
    }

    @Test
    void aCodecConvertsThePayload() throws IOException {
        DataCodec<Integer> cores = DataCodec.of(
                count -> bytes("{\"cores\":" + count + "}"),
                json -> Integer.valueOf(new String(json, StandardCharsets.UTF_8).replaceAll("\\D", "")));
        ServiceInstance plain = ServiceInstance.of("orders", "o-1", "10.0.0.7", 8080);
        assertThat(plain.payload(cores)).isEmpty();
        ServiceInstance read = InstanceJson.read(InstanceJson.write(plain.withPayload(8, cores)));
        assertThat(read.payload()).isEqualTo("{\"cores\":8}");
        assertThat(read.payload(cores)).contains(8);
        assertThatThrownBy(() -> InstanceJson.write(plain.withPayload("no JSON", DataCodec.utf8())))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** Parses JSON in Curator's documented format, with an extra field that a later version might add. */
    @Test
    void readsCuratorsForm() throws IOException {
        ServiceInstance read = InstanceJson.read(
                bytes(
                        "{\"name\":\"test\",\"id\":\"1\",\"address\":\"h\",\"port\":8080,"
                                + "\"sslPort\":null,\"payload\":\"p\",\"registrationTimeUTC\":17,\"serviceType\":\"DYNAMIC_SEQUENTIAL\","
                                + "\"uriSpec\":{\"parts\":[{\"value\":\"scheme\",\"variable\":true}]},\"later\":{\"x\":[{}]}}"));
        assertThat(read.state()).isEqualTo(InstanceState.UP);
        assertThat(read.payload()).isEqualTo("\"p\"");
        assertThat(read.type()).isEqualTo(ServiceType.DYNAMIC_SEQUENTIAL);
        assertThat(read.uriSpec()).contains("\"scheme\"");
        assertThat(read.registrationTimeMillis()).isEqualTo(17);
        assertThat(read.sslPort()).isNull();
    }

    @Test
    void enabledTakesPrecedenceOverTheState() throws IOException {
        String json = new String(InstanceJson.write(FULL), StandardCharsets.UTF_8);
        assertThat(json).contains("\"enabled\":false");
        assertThat(InstanceJson.read(bytes(json.replace("\"enabled\":false", "\"enabled\":true")))
                        .state())
                .isEqualTo(InstanceState.UP);
        String up = new String(InstanceJson.write(FULL.withState(InstanceState.UP)), StandardCharsets.UTF_8);
        assertThat(InstanceJson.read(bytes(up.replace("\"enabled\":true", "\"enabled\":false")))
                        .state())
                .isEqualTo(InstanceState.DRAINING);
    }

    /**
     * When an operator and the owner change an instance concurrently, the operator's edit must override only the fields
     * that it changed.
     */
    @Test
    void anEditChangesOnlyItsOwnMembers() throws IOException {
        ServiceInstance up = FULL.withState(InstanceState.UP);
        String before = new String(InstanceJson.write(up), StandardCharsets.UTF_8);
        String after = before.replace("\"enabled\":true", "\"enabled\":false").replace("\"weight\":30", "\"weight\":5");
        InstanceJson.Entry own =
                new InstanceJson.Entry(up.withState(InstanceState.STARTING).withZone("z"), false);
        InstanceJson.Entry both =
                own.edited(InstanceJson.readEntry(bytes(before)), InstanceJson.readEntry(bytes(after)));
        assertThat(both.instance()).isEqualTo(own.instance().withWeight(5));
        assertThat(both.disabled()).isTrue();
        assertThat(InstanceJson.readEntry(InstanceJson.write(both))).isEqualTo(both);
        InstanceJson.Entry ready = new InstanceJson.Entry(up, true);
        assertThat(InstanceJson.read(InstanceJson.write(ready)).state()).isEqualTo(InstanceState.DRAINING);

        String on = new String(InstanceJson.write(both), StandardCharsets.UTF_8)
                .replace("\"enabled\":false", "\"enabled\":true");
        InstanceJson.Entry back = both.edited(both, InstanceJson.readEntry(bytes(on)));
        assertThat(back.disabled()).isFalse();
        assertThat(back.instance().state()).isEqualTo(InstanceState.UP);
    }

    @Test
    void invalidDataCauseOnlyIoExceptions() {
        for (String wrong :
                new String[] {"", "[]", "{}", "{\"name\":\"a\"", "127.0.0.1", "{\"name\":\"a/../b\",\"id\":\"1\"}"}) {
            assertThatThrownBy(() -> InstanceJson.read(bytes(wrong))).isInstanceOf(IOException.class);
        }
        byte[] good = InstanceJson.write(FULL);
        Random random = new Random(7);
        int refused = 0;
        for (int i = 0; i < 2_000; i++) {
            byte[] bad = good.clone();
            bad[random.nextInt(bad.length)] = (byte) random.nextInt(256);
            try {
                InstanceJson.read(bad);
            } catch (IOException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
        assertThatThrownBy(() -> InstanceJson.read(bytes("{\"payload\":" + "[".repeat(5_000))))
                .isInstanceOf(IOException.class);
    }

    @Test
    void aPayloadKeepsItsNumbersAndTheOrderOfItsFields() throws IOException {
        ServiceInstance exact = FULL.withPayload("{\"z\":0.12345678901234567890,\"a\":[1e999,99999999999999999999]}");
        assertThat(InstanceJson.read(InstanceJson.write(exact)).payload()).isEqualTo(exact.payload());
    }

    @Test
    void readsNumbersAsOtherProgramsWriteThem() throws IOException {
        ServiceInstance read = readWith("\"port\":\"80\",\"registrationTimeUTC\":17.5");
        assertThat(read.port()).isEqualTo(80);
        assertThat(read.registrationTimeMillis()).isEqualTo(17);
    }

    @Test
    void agreesWithCuratorOnUnusualData() throws IOException {
        assertThat(readWith("\"enabled\":null").state()).isEqualTo(InstanceState.DRAINING);
        assertThat(readWith("\"enabled\":\"False\"").state()).isEqualTo(InstanceState.DRAINING);
        assertThat(InstanceJson.read(bytes("{\"name\":\"a\",\"id\":\"1\"}\0")).state())
                .isEqualTo(InstanceState.UP);
    }

    @ParameterizedTest
    @CsvSource({"port,{}", "port,4294967376", "registrationTimeUTC,1e999999999", "address,[]", "enabled,{}"})
    void anErrorNamesTheInvalidField(String field, String value) {
        assertThatThrownBy(() -> readWith("\"" + field + "\":" + value))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(field);
    }

    private static ServiceInstance readWith(String fields) throws IOException {
        return InstanceJson.read(bytes("{\"name\":\"a\",\"id\":\"1\"," + fields + "}"));
    }

    @Test
    void aPayloadMustBeJson() {
        assertThatThrownBy(() -> InstanceJson.write(FULL.withPayload("{\"a\":")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> InstanceJson.write(FULL.withPayload(""))).isInstanceOf(IllegalArgumentException.class);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
