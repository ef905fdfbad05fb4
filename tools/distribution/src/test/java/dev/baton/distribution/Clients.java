package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import java.io.IOException;
import java.time.Duration;

/** Holds a number of sessions until its input ends. */
final class Clients {
    private Clients() {}

    /** @param args the servers, and the number of sessions */
    @SuppressWarnings("resource") // the end of the process closes them, as with a program that forgets them
    public static void main(String[] args) throws IOException, InterruptedException {
        ClientOptions options = ClientOptions.of(args[0]).withSessionTimeout(Duration.ofSeconds(4));
        for (int i = 0; i < Integer.parseInt(args[1]); i++) {
            BatonClient client = BatonClient.connect(options);
            if (i == 0) {
                assertThat(client.awaitConnected(Duration.ofSeconds(30))).isTrue();
            }
        }
        System.out.println("connected");
        while (System.in.read() >= 0) {
            // The test writes nothing.
        }
        System.exit(0);
    }
}
