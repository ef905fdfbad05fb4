package dev.baton.server.admin.contract;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code about}: which ensemble the console shows, and how a command reaches it.
 *
 * @param name the configured name, or an empty string
 * @param connect the value for {@code --connect}
 * @param tls whether that needs {@code --tls}
 * @param admin the value for {@code --admin}, or null if a command needs none
 * @param adminUrl the admin port to which {@code baton console} forwards commands; null in a server's own console
 * @param login whose credentials {@code baton console} uses until an operator signs in, or null if it has none
 * @param unsupported the commands that this console cannot run
 */
public record About(
        String name,
        List<String> hosts,
        String connect,
        boolean tls,
        @Nullable String admin,
        @Nullable String adminUrl,
        @Nullable String login,
        List<String> unsupported) {}
