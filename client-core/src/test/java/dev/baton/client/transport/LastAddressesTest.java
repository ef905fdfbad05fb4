package dev.baton.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastAddressesTest {
    private static final String HOST = "zk1";
    private static final List<InetAddress> ADDRESSES = List.of(InetAddress.getLoopbackAddress());

    /** The failure message, or an empty string for none. */
    private String failure = "";

    private final LastAddresses lookup = new LastAddresses(host -> {
        if (!failure.isEmpty()) {
            throw new UnknownHostException(failure);
        }
        return ADDRESSES;
    });

    @Test
    void aKnownHostKeepsItsAddressesWhileNoNameServerWorks() throws UnknownHostException {
        lookup.addressesOf(HOST);
        failure = "zk1: Temporary failure in name resolution";
        assertThat(lookup.addressesOf(HOST)).isEqualTo(ADDRESSES);
        failure = HOST; // The JDK rethrows a cached lookup failure without its reason.
        assertThat(lookup.addressesOf(HOST)).isEqualTo(ADDRESSES);
        failure = "zk1: Name or service not known";
        assertThatThrownBy(() -> lookup.addressesOf(HOST)).hasMessage(failure);
        failure = HOST;
        assertThatThrownBy(() -> lookup.addressesOf(HOST)).hasMessage(failure);
    }

    @Test
    void anUnknownHostHasNoAddress() {
        failure = "zk1: Temporary failure in name resolution";
        assertThatThrownBy(() -> lookup.addressesOf(HOST)).hasMessage(failure);
    }
}
