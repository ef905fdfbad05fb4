package dev.baton.testing.containers;

import dev.baton.testing.FaultNotSupportedException;
import dev.baton.testing.TestMember;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Injects faults into one member. Network and disk faults are delegated to the ensemble's proxy. */
final class ContainerMember implements TestMember {
    private static final int CLIENTS = 0;

    private final int id;
    private final ContainerEnsemble<?> ensemble;
    private final MemberContainer container;

    /** The log output of the containers that {@link #replaceImage} has deleted. */
    private String earlierLog = "";

    ContainerMember(int id, ContainerEnsemble<?> ensemble, MemberContainer container) {
        this.id = id;
        this.ensemble = ensemble;
        this.container = container;
    }

    MemberContainer container() {
        return container;
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public String connectString() {
        return ensemble.proxy().connectString(id);
    }

    @Override
    public boolean isRunning() {
        return container.isRunning();
    }

    /** Returns whether the member can currently vote. */
    boolean isActive() {
        return isRunning() && !container.isPaused();
    }

    /** Returns the response to {@code srvr}, or empty if the member does not respond. */
    Optional<SrvrAnswer> srvr() {
        try {
            return Optional.of(container.srvr());
        } catch (IOException e) {
            return Optional.empty();
        }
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
        container.terminate();
        container.startAgain();
        awaitServing();
    }

    private void awaitServing() {
        if (ensemble.reachesMajority(id)) {
            container.awaitServing();
        }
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
    public void isolateFromMembers() {
        for (TestMember other : ensemble.members()) {
            if (other.id() != id) {
                ensemble.proxy().drop(id, other.id());
                ensemble.proxy().drop(other.id(), id);
            }
        }
    }

    @Override
    public void isolateFromClients() {
        ensemble.proxy().drop(id, CLIENTS);
        ensemble.proxy().drop(CLIENTS, id);
    }

    @Override
    public void dropMessagesTo(TestMember other) {
        ensemble.proxy().drop(id, other.id());
    }

    @Override
    public void delayMessages(Duration delay) {
        ensemble.proxy().command("delay", id, delay.toMillis());
    }

    @Override
    public void fillDisk() {
        ensemble.proxy().command("fill", id);
    }

    @Override
    public void hangDisk() {
        throw new FaultNotSupportedException(
                "hangDisk", "servers in containers", "Use embedded servers, or pause() the member.");
    }

    @Override
    public void corruptNewestLogFile() {
        changeFiles("corrupt");
    }

    @Override
    public void deleteData() {
        changeFiles("erase");
    }

    private void changeFiles(String command) {
        if (isRunning()) {
            throw new IllegalStateException("member " + id + " is running. Stop it before you change its files.");
        }
        ensemble.proxy().command(command, id);
    }

    @Override
    public void replaceImage(String image) {
        container.terminate();
        earlierLog += container.getLogs();
        container.stop();
        container.setDockerImageName(image);
        container.start();
        awaitServing();
    }

    @Override
    public void heal() {
        ensemble.proxy().heal(id);
        if (isRunning()) {
            resume();
        }
    }

    @Override
    public String log() {
        return earlierLog + container.getLogs();
    }

    @Override
    public String toString() {
        return "member " + id + " with the image " + container.getDockerImageName();
    }
}
