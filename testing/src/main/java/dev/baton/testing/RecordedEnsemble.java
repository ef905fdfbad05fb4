package dev.baton.testing;

import java.util.List;

/** Records the faults that a test injects into an ensemble, regardless of the backend. */
final class RecordedEnsemble implements TestEnsemble {
    private final TestEnsemble servers;
    private final FaultLog faults;
    private final List<RecordedMember> members;

    RecordedEnsemble(TestEnsemble servers, FaultLog faults) {
        this.servers = servers;
        this.faults = faults;
        this.members = servers.members().stream()
                .map(member -> new RecordedMember(member, faults))
                .toList();
    }

    @Override
    public String connectString() {
        return servers.connectString();
    }

    @Override
    public List<RecordedMember> members() {
        return members;
    }

    @Override
    public TestMember leader() {
        return member(servers.leader().id());
    }

    @Override
    public void awaitServing() {
        servers.awaitServing();
    }

    @Override
    public boolean expireSession(long sessionId) {
        faults.add("session 0x" + Long.toHexString(sessionId) + " expires");
        return servers.expireSession(sessionId);
    }

    @Override
    public void heal() {
        faults.healed();
        servers.heal();
    }

    @Override
    public void close() {
        servers.close();
    }

    @Override
    public String toString() {
        return servers.toString();
    }
}
