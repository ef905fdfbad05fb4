package dev.baton.data;

/** An identity that the server has authenticated on a connection. */
public record ClientInfo(String authScheme, String user) {
    @InternalApi
    public ClientInfo {}
}
