package dev.baton.server.net.http;

import dev.baton.server.BatonServer;
import dev.baton.server.RawClient;
import dev.baton.server.admin.AdminCommand;
import dev.baton.server.admin.CommandTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Collects a server's responses to its admin commands. */
public final class AllAnswers {
    private static final int WORD_LENGTH = 4;

    private AllAnswers() {}

    /**
     * Returns the answers to all commands and four-letter words, and the metrics. The snapshot command is called
     * without streaming, since a snapshot contains all data.
     *
     * @param header an HTTP header for the requests
     */
    public static List<String> of(BatonServer server, String header) throws IOException {
        List<String> answers = new ArrayList<>();
        for (AdminCommand<?> command : CommandTable.all()) {
            String path = "/commands/" + command.name() + (command.name().equals("snapshot") ? "?streaming=false" : "");
            answers.add(HttpCalls.get(server.adminPort(), path, header).body());
            if (command.access() == AdminCommand.Access.CHANGE) {
                answers.add(HttpCalls.post(server.adminPort(), path, header).body());
            }
            for (String name : command.names()) {
                if (name.length() == WORD_LENGTH) {
                    answers.add(word(server, name));
                }
            }
        }
        answers.add(HttpCalls.get(server.adminPort(), "/metrics", header).body());
        return answers;
    }

    private static String word(BatonServer server, String word) throws IOException {
        try (RawClient client = new RawClient(server.clientPort())) {
            client.send(word.getBytes(StandardCharsets.US_ASCII));
            return new String(client.readToEnd(), StandardCharsets.UTF_8);
        }
    }
}
