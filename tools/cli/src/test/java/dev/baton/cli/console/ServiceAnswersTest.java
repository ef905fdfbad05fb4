package dev.baton.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ServiceAnswersTest {
    private static final String HEAD = "{'name':'stock','id':'a','registrationTimeUTC':1,";

    private static String switched(String json, boolean inService) throws IOException {
        byte[] data = (HEAD + json).replace('\'', '"').getBytes(UTF_8);
        return new String(ServiceAnswers.switched(data, inService), UTF_8).replace('"', '\'');
    }

    @Test
    void aCuratorInstanceKeepsItsPayloadExactly() throws IOException {
        String payload = "'payload':{'enabled':true,'n':[12345678901234567890123,0.10000000000000000001,{}]},'x':null";
        assertThat(switched(payload + "}", false)).isEqualTo(HEAD + payload + ",'enabled':false}");
    }

    @Test
    void springCloudZookeeperSeesTheStatusInTheMetadata() throws IOException {
        String payload = "'payload':{'@class':'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance',"
                + "'metadata':{'team':'blue','instance_status':'%s'}},'enabled':%s}";
        String up = payload.formatted("UP", true);
        String out = payload.formatted("OUT_OF_SERVICE", false);
        assertThat(switched(up, false)).isEqualTo(HEAD + out);
        assertThat(switched(out, true)).isEqualTo(HEAD + up);
    }

    @Test
    void anInstanceThatIsNotReadyIsNotEnabled() throws IOException {
        assertThat(switched("'baton':{'state':'STARTING','switchedOff':true},'enabled':false}", true))
                .endsWith("'baton':{'state':'STARTING','switchedOff':false},'enabled':false}");
    }
}
