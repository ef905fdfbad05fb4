package dev.baton.server.net.sasl;

import java.util.Map;

/** Creates user lists without a JAAS file. */
public final class TestUsers {
    private TestUsers() {}

    public static SaslUsers ofMembers(Map<String, String> passwords) {
        return SaslUsers.of(passwords, SaslService.MEMBERS);
    }
}
