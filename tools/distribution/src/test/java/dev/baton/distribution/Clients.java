package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import java.io.IOException;
import java.time.Duration;

/** A program that keeps a number of sessions open until its standard input is closed. */
final class Clients {
    private Clients() {}

    /** @param args the servers, and the number of sessions */
    @SuppressWarnings("resource") // left open on purpose, like a program that leaks them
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
            // The test sends no input; this only waits for the end of the stream.
        }
        System.exit(0);
    }
}
