package dev.baton.testing.containers;

import dev.baton.testing.TestEnsemble;
import dev.baton.testing.TestMember;
import java.util.List;

/** Presents one container as an ensemble with one member. */
final class StandaloneServer implements TestEnsemble, TestMember {
    private final ServerContainer<?> container;

    StandaloneServer(ServerContainer<?> container) {
        this.container = container;
    }

    @Override
    public int id() {
        return 1;
    }

    @Override
    public String connectString() {
        return container.getConnectString();
    }

    @Override
    public List<StandaloneServer> members() {
        return List.of(this);
    }

    @Override
    public void pause() {
        container.pause();
    }

    @Override
    public void resume() {
        container.resume();
    }

    @Override
    public void heal() {
        if (isRunning()) {
            resume();
        }
    }

    @Override
    public TestMember leader() {
        return this;
    }

    @Override
    public void awaitServing() {
        container.awaitServing();
    }

    @Override
    public boolean expireSession(long sessionId) {
        return container.expireSession(sessionId);
    }

    @Override
    public String log() {
        return container.getLogs();
    }

    @Override
    public boolean isRunning() {
        return container.isRunning();
    }

    @Override
    public void stop() {
        container.terminate();
    }

    @Override
    public void kill() {
        container.kill();
    }

    @Override
    public void restart() {
        container.restart();
    }

    @Override
    public void close() {
        container.stop();
    }

    @Override
    public String toString() {
        return "StandaloneServer[" + container.getDockerImageName() + "]";
    }
}
