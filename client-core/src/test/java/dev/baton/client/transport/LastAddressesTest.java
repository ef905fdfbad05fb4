package dev.baton.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastAddressesTest {
    private static final String HOST = "zk1";
    private static final String OUTAGE = ": Temporärer Fehler bei der Namensauflösung";
    private static final String NO_SUCH_NAME = ": Der Name oder der Dienst ist nicht bekannt";
    private static final List<InetAddress> ADDRESSES = List.of(InetAddress.getLoopbackAddress());

    /** The failure message, or an empty string for none. */
    private String failure = "";

    private final LastAddresses lookup = new LastAddresses(host -> {
        if (!host.equals(HOST)) {
            throw new UnknownHostException(host + NO_SUCH_NAME);
        }
        if (!failure.isEmpty()) {
            throw new UnknownHostException(failure);
        }
        return ADDRESSES;
    });

    @Test
    void aKnownHostKeepsItsAddressesWhileNoNameServerWorks() throws UnknownHostException {
        lookup.addressesOf(HOST);
        failure = HOST + OUTAGE;
        assertThat(lookup.addressesOf(HOST)).isEqualTo(ADDRESSES);
        failure = HOST; // The JDK rethrows a cached lookup failure without its reason.
        assertThat(lookup.addressesOf(HOST)).isEqualTo(ADDRESSES);
        failure = HOST + NO_SUCH_NAME;
        assertThatThrownBy(() -> lookup.addressesOf(HOST)).hasMessage(failure);
        failure = HOST;
        assertThatThrownBy(() -> lookup.addressesOf(HOST)).hasMessage(failure);
    }

    @Test
    void anUnknownHostHasNoAddress() {
        failure = HOST + OUTAGE;
        assertThatThrownBy(() -> lookup.addressesOf(HOST)).hasMessage(failure);
    }
}
