package dev.baton.testing;

import java.time.Duration;

/** Records the faults that a test injects into a member, regardless of the backend. */
final class RecordedMember implements TestMember {
    private final TestMember member;
    private final FaultLog faults;

    RecordedMember(TestMember member, FaultLog faults) {
        this.member = member;
        this.faults = faults;
    }

    FaultLog faultLog() {
        return faults;
    }

    private void fault(String name) {
        faults.fault("member " + id() + ": " + name);
    }

    private void event(String name) {
        faults.add("member " + id() + ": " + name);
    }

    @Override
    public int id() {
        return member.id();
    }

    @Override
    public String connectString() {
        return member.connectString();
    }

    @Override
    public boolean isRunning() {
        return member.isRunning();
    }

    @Override
    public void stop() {
        event("stop");
        member.stop();
    }

    @Override
    public void kill() {
        event("kill");
        member.kill();
    }

    @Override
    public void restart() {
        event("restart");
        member.restart();
    }

    @Override
    public void pause() {
        fault("pause");
        member.pause();
    }

    @Override
    public void resume() {
        event("resume");
        member.resume();
    }

    @Override
    public void isolateFromMembers() {
        fault("isolateFromMembers");
        member.isolateFromMembers();
    }

    @Override
    public void isolateFromClients() {
        fault("isolateFromClients");
        member.isolateFromClients();
    }

    @Override
    public void dropMessagesTo(TestMember other) {
        fault("dropMessagesTo member " + other.id());
        member.dropMessagesTo(other);
    }

    @Override
    public void delayMessages(Duration delay) {
        fault("delayMessages " + delay.toMillis() + " ms");
        member.delayMessages(delay);
    }

    @Override
    public void fillDisk() {
        fault("fillDisk");
        member.fillDisk();
    }

    @Override
    public void hangDisk() {
        fault("hangDisk");
        member.hangDisk();
    }

    @Override
    public void corruptNewestLogFile() {
        event("corruptNewestLogFile");
        member.corruptNewestLogFile();
    }

    @Override
    public void deleteData() {
        event("deleteData");
        member.deleteData();
    }

    @Override
    public void replaceImage(String image) {
        event("replaceImage " + image);
        member.replaceImage(image);
    }

    @Override
    public void heal() {
        event("heal");
        member.heal();
    }

    @Override
    public String log() {
        return member.log();
    }

    @Override
    public String toString() {
        return member.toString();
    }
}
