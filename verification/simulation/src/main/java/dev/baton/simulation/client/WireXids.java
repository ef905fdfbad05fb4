package dev.baton.simulation.client;

import java.nio.ByteBuffer;

/**
 * Rewrites the xids in a client's frames, to imitate clients that restart from 1 on each connection. The session
 * machine itself numbers requests across the whole session.
 */
final class WireXids {
    private final boolean restarting;

    /** The difference between the session machine's xids and those of this connection; negative if it is unknown. */
    private int difference;

    /** @param restarting whether each connection begins with 1 */
    WireXids(boolean restarting) {
        this.restarting = restarting;
    }

    void beginConnection() {
        difference = restarting ? -1 : 0;
    }

    /** Rewrites the xids in outgoing frames. Handshakes, pings and other special frames have no positive xid. */
    byte[] toServer(byte[] frames) {
        ByteBuffer buffer = ByteBuffer.wrap(frames);
        while (buffer.hasRemaining()) {
            int length = buffer.getInt();
            int at = buffer.position();
            int xid = buffer.getInt(at);
            if (xid > 0) {
                difference = difference < 0 ? xid - 1 : difference;
                buffer.putInt(at, xid - difference);
            }
            buffer.position(at + length);
        }
        return frames;
    }

    /** Restores the original xid in a frame from the server. */
    void toClient(byte[] frame) {
        ByteBuffer buffer = ByteBuffer.wrap(frame);
        int xid = buffer.getInt(0);
        if (xid > 0) {
            buffer.putInt(0, xid + difference);
        }
    }
}
