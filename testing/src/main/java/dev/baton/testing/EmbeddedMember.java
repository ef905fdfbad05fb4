package dev.baton.testing;

import dev.baton.server.options.ServerOptions;
import java.time.Duration;

/** Implements fault injection for an embedded server. */
abstract class EmbeddedMember implements TestMember {
    /** Returns this server's fault injector. */
    abstract ServerFaults faults();

    /** Returns the options with which the server starts. */
    abstract ServerOptions options();

    @Override
    public void pause() {
        faults().pause();
    }

    @Override
    public void resume() {
        faults().resume();
    }

    @Override
    public void isolateFromClients() {
        faults().isolateFromClients();
    }

    @Override
    public void dropMessagesTo(TestMember other) {
        faults().cut(other.id(), true, false);
    }

    @Override
    public void delayMessages(Duration delay) {
        faults().delay(delay);
    }

    @Override
    public void fillDisk() {
        faults().disk().fill();
    }

    @Override
    public void hangDisk() {
        faults().disk().hang();
    }

    @Override
    public void corruptNewestLogFile() {
        requireStopped();
        NewestLogFile.corrupt(options().dataDir());
    }

    @Override
    public void deleteData() {
        requireStopped();
        TemporaryDirectory.delete(options().dataDir());
    }

    private void requireStopped() {
        if (isRunning()) {
            throw new IllegalStateException(this + " is running. Stop it before you change its files.");
        }
    }

    @Override
    public void replaceImage(String image) {
        throw new FaultNotSupportedException(
                "replaceImage", "embedded servers", "Run this test with backend = CONTAINERS.");
    }

    @Override
    public void heal() {
        faults().heal();
    }

    @Override
    public String log() {
        return EmbeddedLog.of(faults().threadNames());
    }
}
