package dev.baton.cli.ensemble;

import dev.baton.server.health.Condition;
import dev.baton.server.health.Verdict.Level;
import org.jspecify.annotations.Nullable;

/**
 * How {@code status}, {@code doctor} and {@code restart} describe one server.
 *
 * @param label the name of the state in {@code baton status}
 * @param text a clause to follow the server's address; null if the server is fine, or the verdict explains its condition
 */
public record Diagnosis(Level level, String label, @Nullable String text) {
    static final String SEPARATE = "is running standalone, so its clients write data that the other servers do"
            + " not have. Stop it, and correct the server.N entries in its zoo.cfg.";
    static final String CATCHING_UP = "is catching up, and serves clients once it has the leader's data.";
    private static final String REMOVED = "is running, but is not a member of the ensemble. Stop it, or add it with"
            + " 'baton member add'. If you are adding it to the server.N entries, finish the rolling restart.";

    /** Returns the most important thing to say about a server. */
    public static Diagnosis of(MemberState state, EnsembleState ensemble) {
        if (state.isSeparate(ensemble.members())) {
            return new Diagnosis(Level.ERROR, "SEPARATE", SEPARATE);
        } else if (state.dataProblem() != null) {
            return new Diagnosis(Level.ERROR, "DATA DIFFERS", "reports: " + state.dataProblem());
        } else if (state.isCatchingUp()) {
            return new Diagnosis(Level.WARNING, "CATCHING UP", CATCHING_UP);
        } else if (state.isWithoutQuorum()) {
            String service = state.isReadOnly() ? "serves only reads: " : "is not serving: ";
            return new Diagnosis(Level.ERROR, "NO QUORUM", service + state.reasonForAbsence() + ".");
        } else if (!state.isServing()) {
            return new Diagnosis(Level.ERROR, "UNREACHABLE", "is unreachable: " + state.problem() + ".");
        } else if (state.isBlocked() || state.isOutOfContact()) {
            String cause = state.isOutOfContact()
                    ? "has lost contact with the other members"
                    : String.valueOf(state.problem());
            return new Diagnosis(Level.ERROR, "NO WRITES", cause + ".");
        } else if (ensemble.isRemoved(state)) {
            return new Diagnosis(Level.WARNING, "NO MEMBER", REMOVED);
        }
        MemberState port = ensemble.silentPortOf(state);
        if (port != null) {
            String text = "is running, but this machine cannot connect to "
                    + (port.address().equals(state.address()) ? "it" : port.address()) + ": " + port.problem() + ".";
            return new Diagnosis(Level.ERROR, "OUT OF REACH", text);
        }
        Condition condition = state.mainCondition();
        if (condition == null) {
            return new Diagnosis(Level.GOOD, "ok", null);
        }
        String label = switch (condition) {
            case DISK_LOW -> "DISK FULL";
            case DISK_SLOW -> "SLOW DISK";
            default -> condition.name().replace('_', ' ');
        };
        return new Diagnosis(Level.WARNING, label, null);
    }
}
