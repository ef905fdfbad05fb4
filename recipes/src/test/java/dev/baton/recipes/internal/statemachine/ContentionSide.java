package dev.baton.recipes.internal.statemachine;

import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** One participant of a {@link ContentionWorld}, its client, and the messages between client and server. */
final class ContentionSide {
    private final ContentionWorld world;
    final int index;
    private final ContentionOutput.Recorder recorder = new ContentionOutput.Recorder();
    private final ContentionMachine participant;
    final Deque<ContentionOutput> requests = new ArrayDeque<>();
    final Deque<ContentionInput> answers = new ArrayDeque<>();
    final Deque<ContentionOutput> unanswered = new ArrayDeque<>();
    long session;
    long lostSession;
    boolean connected = true;
    boolean holds;
    boolean admitted;
    boolean gaveUp;
    boolean finished;
    boolean kicked;
    boolean lingered;
    boolean revocationAsked;
    int missed;
    int pause;
    String name;
    long token;
    ContentionInput lastTold;

    ContentionSide(ContentionWorld world, int index, OwnNode own, AdmissionRule rule, boolean waits) {
        this.world = world;
        this.index = index;
        this.participant = new ContentionMachine(recorder, own, rule, waits);
    }

    ContentionSide(ContentionWorld world, ContentionSide other) {
        this(world, other.index, null, null, false);
        copyState(other.participant, participant);
        requests.addAll(other.requests);
        answers.addAll(other.answers);
        unanswered.addAll(other.unanswered);
        session = other.session;
        lostSession = other.lostSession;
        connected = other.connected;
        holds = other.holds;
        admitted = other.admitted;
        gaveUp = other.gaveUp;
        finished = other.finished;
        kicked = other.kicked;
        lingered = other.lingered;
        revocationAsked = other.revocationAsked;
        missed = other.missed;
        pause = other.pause;
        name = other.name;
        token = other.token;
        lastTold = other.lastTold;
    }

    /** Returns whether the participant has sent no request yet. */
    boolean fresh() {
        return requests.peek() instanceof ContentionOutput.CreateNode && answers.isEmpty();
    }

    void add(List<ContentionWorld.Action> actions, ContentionWorld.Move move, boolean possible) {
        if (possible) {
            actions.add(new ContentionWorld.Action(move, index));
        }
    }

    /** Returns whether the input that announces this session is still in flight. */
    boolean told(long id) {
        return answers.contains(new ContentionInput.SessionUp(id));
    }

    void tell(ContentionInput input) {
        lastTold = !world.repeats
                        || input instanceof ContentionInput.Abandon
                        || input instanceof ContentionInput.Start
                        || input instanceof ContentionInput.OfSession
                ? null
                : input;
        for (ContentionOutput output : recorder.tell(participant, input)) {
            world.require(!finished, "output after the end: " + output);
            take(output);
        }
    }

    private void take(ContentionOutput output) {
        if (output instanceof ContentionOutput.Pause command) {
            pause = command.ticket();
        } else if (output instanceof ContentionOutput.Admitted admission) {
            admit(admission);
        } else if (output instanceof ContentionOutput.HoldSuspended || output instanceof ContentionOutput.HoldLost) {
            holds = false;
        } else if (output instanceof ContentionOutput.HoldResumed) {
            holds = true;
        } else if (output instanceof ContentionOutput.RevocationRequested) {
            world.require(holds && !revocationAsked, "asked for twice, or for what is not held");
            revocationAsked = true;
        } else if (output instanceof ContentionOutput.GaveUp) {
            world.require(!admitted && !gaveUp, "gave up twice or too late");
            gaveUp = true;
        } else if (output instanceof ContentionOutput.Finished) {
            finished = true;
            holds = false;
        } else if (connected) {
            requests.add(output);
        } else {
            fail(output);
        }
    }

    private void admit(ContentionOutput.Admitted admission) {
        world.require(!admitted && !gaveUp, "admitted twice or too late");
        name = admission.name();
        token = admission.czxid();
        admitted = true;
        holds = true;
        kicked = !world.nodes.containsKey(name);
        boolean exclusive = world.rules.kinds().get(index).exclusive();
        world.require(kicked || token > (exclusive ? world.lastToken : world.lastExclusiveToken), "token order");
        world.lastToken = Math.max(world.lastToken, token);
        world.lastExclusiveToken = exclusive ? Math.max(world.lastExclusiveToken, token) : world.lastExclusiveToken;
    }

    void abandon() {
        holds = false;
        tell(new ContentionInput.Abandon(NotAdmittedReason.CANCELLED));
    }

    void breakConnection() {
        connected = false;
        pause = 0;
        missed = world.deletions + world.sequence;
        List<ContentionInput> onTheWay = List.copyOf(answers);
        List<ContentionOutput> waiting = List.copyOf(requests);
        answers.clear();
        requests.clear();
        // Session events originate in the client, so they are not lost with the connection.
        onTheWay.stream()
                .filter(input -> input instanceof ContentionInput.OfSession)
                .forEach(answers::add);
        answers.add(new ContentionInput.SessionDown());
        onTheWay.forEach(this::lostAnswer);
        waiting.forEach(this::fail);
    }

    /** Simulates losing the reply to a request that the server has executed. */
    private void lostAnswer(ContentionInput input) {
        if (input instanceof ContentionInput.Created reply) {
            unknown(reply.ticket());
        } else if (input instanceof ContentionInput.Removed reply) {
            unknown(reply.ticket());
        } else if (input instanceof ContentionInput.ParentsCreated reply) {
            unknown(reply.ticket());
        } else if (input instanceof ContentionInput.Failed reply) {
            unknown(reply.ticket());
        } else if (input instanceof ContentionInput.Listed reply) {
            repeat(reply.ticket());
        } else if (input instanceof ContentionInput.NodeSeen reply) {
            repeat(reply.ticket());
        } else if (input instanceof ContentionInput.NodeMissing reply) {
            repeat(reply.ticket());
        } else if (input instanceof ContentionInput.NodeDeleted event) {
            // The event is lost, so the client still has the watch and registers it again.
            world.watches.add(new ContentionWorld.Watch(index, event.ticket(), "(deleted)"));
        } else if (input instanceof ContentionInput.ChildrenChanged event) {
            world.watches.add(new ContentionWorld.Watch(index, event.ticket(), ContentionWorld.CHILDREN));
            missed = -1;
        } else if (input instanceof ContentionInput.NodeChanged event) {
            world.watches.add(new ContentionWorld.Watch(index, event.ticket(), "(deleted)"));
        }
    }

    private void unknown(int ticket) {
        answers.add(new ContentionInput.Failed(ticket, NodeFailure.OUTCOME_UNKNOWN));
    }

    private void repeat(int ticket) {
        answers.add(new ContentionInput.Failed(ticket, NodeFailure.TRANSIENT));
    }

    /** Simulates the connection breaking before the server executes the request. */
    private void fail(ContentionOutput request) {
        if (request instanceof ContentionOutput.CreateNode write) {
            unknown(write.ticket());
        } else if (request instanceof ContentionOutput.CreateParents write) {
            unknown(write.ticket());
        } else if (request instanceof ContentionOutput.RemoveNode write) {
            unknown(write.ticket());
        } else {
            unanswered.add(request); // the client retries reads
        }
    }

    void lose() {
        long id = session;
        lostSession = id;
        session = 0;
        world.watches.removeIf(watch -> watch.contender() == index);
        answers.removeIf(input -> input instanceof ContentionInput.NodeDeleted
                || input instanceof ContentionInput.NodeChanged
                || input instanceof ContentionInput.ChildrenChanged);
        if (world.downgraded != null && world.downgrader == index) {
            // The read lock from this participant's downgrade uses the same session, so it is lost too. Its znode is
            // deleted when the session expires.
            world.readerStopped = world.downgraded;
            world.downgraded = null;
        }
        tellLost(id);
    }

    /** Reports the session loss immediately, ahead of all messages in flight, which is the worst-case order. */
    private void tellLost(long id) {
        tell(new ContentionInput.SessionLost(id));
    }

    /**
     * Copies a state machine. A shallow copy is enough, because it keeps all its state in its own fields and their
     * values are immutable.
     */
    private static void copyState(ContentionMachine from, ContentionMachine to) {
        try {
            for (Field field : FIELDS) {
                field.set(to, field.get(from));
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final List<Field> FIELDS = fields();

    private static List<Field> fields() {
        List<Field> fields = new ArrayList<>();
        for (Field field : ContentionMachine.class.getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers()) && field.getType() != ContentionCommands.class) {
                field.setAccessible(true);
                fields.add(field);
            }
        }
        return fields;
    }

    void fingerprint(StringBuilder out) {
        try {
            for (Field field : FIELDS) {
                if (!Modifier.isFinal(field.getModifiers())) {
                    Brief.add(field.get(participant), out);
                }
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        requests.forEach(item -> Brief.add(item, out.append('>')));
        answers.forEach(item -> Brief.add(item, out.append('<')));
        unanswered.forEach(item -> Brief.add(item, out.append('=')));
        Brief.add(lastTold, out);
        out.append(session)
                .append(',')
                .append(lostSession)
                .append(',')
                .append(pause)
                .append(',')
                .append(token);
        out.append(connected ? 'C' : 'B')
                .append(holds ? 'H' : '-')
                .append(kicked ? 'K' : '-')
                .append(lingered ? 'L' : '-');
        out.append(revocationAsked ? 'R' : '-').append(missed);
        out.append(finished ? 'F' : '-').append(admitted ? 'A' : '-').append(gaveUp ? 'G' : '-');
    }

    @Override
    public String toString() {
        return "  " + index + ": " + participant + (connected ? "" : " broken") + (holds ? " HOLDS" : "")
                + (kicked ? " kicked" : "") + (finished ? " finished" : "") + " session=" + session + " lost="
                + lostSession + " pause=" + pause + " token=" + token + " name=" + name + "\n     requests="
                + requests
                + "\n     answers=" + answers + "\n     repeated=" + unanswered;
    }
}
