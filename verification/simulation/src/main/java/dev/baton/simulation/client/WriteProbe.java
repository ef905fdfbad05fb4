package dev.baton.simulation.client;

import dev.baton.client.error.NodeExistsException;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.SetData;

/** A client program that writes at a steady pace and records the time of the last successful write. */
public final class WriteProbe implements Program {
    private static final String PATH = "/probe";
    private static final int ANY_VERSION = -1;

    private final SimClient client;
    private final long paceNanos;
    private long succeededAt = -1;

    public WriteProbe(SimClient client, long paceNanos) {
        this.client = client;
        this.paceNanos = paceNanos;
    }

    /** Returns the time of the last successful write, or a negative value if there was none. */
    public long succeededAt() {
        return succeededAt;
    }

    @Override
    public void begin() {
        client.submit(
                new Create2.Request(PATH, new byte[0], Acl.OPEN, CreateMode.PERSISTENT.flag()),
                PATH,
                (response, zxid, error) -> {
                    if (error == null || error instanceof NodeExistsException) {
                        write();
                    } else {
                        client.after(paceNanos, this::begin);
                    }
                });
    }

    @Override
    public void onState(ConnectionStateChange change) {}

    private void write() {
        client.submit(new SetData.Request(PATH, new byte[0], ANY_VERSION), PATH, (response, zxid, error) -> {
            if (error == null) {
                succeededAt = client.context().now();
            }
            client.after(paceNanos, this::write);
        });
    }
}
