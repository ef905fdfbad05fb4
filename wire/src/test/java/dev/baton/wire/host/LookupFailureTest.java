package dev.baton.wire.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LookupFailureTest {
    @ParameterizedTest
    @CsvSource({
        "HOST: Name or service not known, HOST: Temporary failure in name resolution",
        "HOST: İsim ya da servis bilinmiyor, HOST: İsim çözünürlüğünde geçici başarısızlık",
        "No such host is known (HOST), This is usually a temporary error (HOST)"
    })
    void anOutageIsRecognizedInAnyWording(String noSuchName, String outage) {
        LookupFailure.Resolver resolver = host -> {
            throw failure(noSuchName, host);
        };
        assertThat(LookupFailure.of("s", failure(noSuchName, "s"), resolver)).isEqualTo(LookupFailure.NO_SUCH_NAME);
        assertThat(LookupFailure.of("s", failure(outage, "s"), resolver)).isEqualTo(LookupFailure.UNDECIDED);
        assertThat(LookupFailure.of("s", failure("HOST", "s"), resolver)).isEqualTo(LookupFailure.REPEATED);
    }

    @Test
    void theCacheOfTheJdkDoesNotTurnAnUnknownNameIntoAnOutage() {
        for (String host : new String[] {"first..invalid", "second..invalid"}) {
            UnknownHostException failure =
                    catchThrowableOfType(UnknownHostException.class, () -> InetAddress.getByName(host));
            assertThat(LookupFailure.of(host, failure, InetAddress::getByName)).isEqualTo(LookupFailure.NO_SUCH_NAME);
        }
    }

    private static UnknownHostException failure(String wording, String host) {
        return new UnknownHostException(wording.replace("HOST", host));
    }
}
