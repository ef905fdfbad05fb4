package dev.baton.recipes.internal.statemachine;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A small model of a server and the sessions of a few participants. Each request waits at the server, and each reply on
 * its way back, until an {@link Action} moves it. After each action the model checks that there is at most one holder,
 * that the holder's znode exists, and that holders follow each other in token order.
 *
 * <p>The model treats the session lease as the client does: the server expires a session only after the client has
 * given it up.
 */
final class ContentionWorld {
    /** An event for one participant. */
    enum Move {
        /** The server executes the next request. */
        SERVE,
        /** The next reply or event arrives. */
        DELIVER,
        /** The holder releases the lock. */
        RELEASE,
        /** The recipe abandons a waiting participant. */
        GIVE_UP,
        /** The connection breaks, and requests without a reply are lost. */
        BREAK,
        /** The client reconnects with the same session. */
        RESUME,
        /** The client declares its session lost. */
        LOSE,
        /** The server expires the lost session and deletes its znodes. */
        EXPIRE,
        /** The client opens a new session. */
        RENEW,
        /** Another client deletes the participant's node. */
        KICK,
        /** The session lease is about to expire. */
        LEASE_EXPIRING,
        /** A backoff elapses. */
        PAUSE_OVER,
        /** The most recent input is delivered a second time. */
        REPEAT,
        /** The participant has taken part for long enough to set a watch on its own znode. */
        LINGER,
        /** Another client asks the participant to release its node. */
        REVOKE,
        /** A writer that holds the lock downgrades it to a read lock. */
        DOWNGRADE,
        /** A downgraded writer releases the read lock. */
        READER_LEAVES
    }

    /** The kinds of participants in a world, and how many of them may hold the lock together. */
    record Rules(String name, List<Kind> kinds, int holdersMax) {
        static Rules mutex(int contenders) {
            return new Rules("mutex", Collections.nCopies(contenders, new Kind("lock-", AdmissionRule.MUTEX, true)), 1);
        }

        /** Returns the rules for a read-write lock, given one letter per reader or writer. */
        static Rules readWrite(String letters) {
            Kind reader = new Kind(AdmissionRule.READER_LABEL, AdmissionRule.READER, false);
            Kind writer = new Kind(AdmissionRule.WRITER_LABEL, AdmissionRule.WRITER, true);
            return new Rules(
                    letters,
                    letters.chars().mapToObj(c -> c == 'W' ? writer : reader).toList(),
                    letters.length());
        }

        static Rules limited(int contenders, int limit) {
            Kind kind = new Kind("lease-", AdmissionRule.limited(() -> limit), false);
            return new Rules("limit " + limit, Collections.nCopies(contenders, kind), limit);
        }
    }

    /** The parameters of one participant, and whether it holds the lock exclusively. */
    record Kind(String label, AdmissionRule rule, boolean exclusive) {}

    record Action(Move move, int contender) {
        @Override
        public String toString() {
            return move + "(" + contender + ")";
        }
    }

    record Node(long czxid, long owner) {}

    record Watch(int contender, int ticket, String name) {}

    /** The pseudo znode name that marks a watch on the list of children. */
    static final String CHILDREN = "*";

    final Map<String, Node> nodes;
    private final Set<String> revokedNodes = new TreeSet<>();
    int deletions;
    final List<Watch> watches;
    private final ContentionSide[] sides;
    int sequence;
    private long zxid;
    private long lastSession;
    long lastToken;
    long lastExclusiveToken;
    private boolean parentExists;
    final boolean repeats;
    final Rules rules;

    /** The node of a downgraded writer, and its participant; null if there is none. */
    String downgraded;

    int downgrader;

    /** The node of a reader that has lost its session. */
    String readerStopped;

    /**
     * Creates a model whose participants have started. If {@code repeats} is true, the model remembers each
     * participant's last input, so that it can deliver that input twice.
     */
    ContentionWorld(Rules rules, boolean patient, boolean repeats) {
        int contenders = rules.kinds().size();
        this.rules = rules;
        this.repeats = repeats;
        nodes = new TreeMap<>();
        watches = new ArrayList<>();
        sides = new ContentionSide[contenders];
        parentExists = true;
        for (int i = 0; i < contenders; i++) {
            Kind kind = rules.kinds().get(i);
            sides[i] = new ContentionSide(
                    this, i, OwnNode.first(new UUID(i + 1, 0), kind.label(), null), kind.rule(), patient);
            sides[i].session = ++lastSession;
            sides[i].tell(new ContentionInput.SessionUp(sides[i].session));
            sides[i].tell(new ContentionInput.Start());
        }
    }

    private ContentionWorld(ContentionWorld other) {
        nodes = new TreeMap<>(other.nodes);
        revokedNodes.addAll(other.revokedNodes);
        deletions = other.deletions;
        watches = new ArrayList<>(other.watches);
        repeats = other.repeats;
        rules = other.rules;
        downgraded = other.downgraded;
        downgrader = other.downgrader;
        readerStopped = other.readerStopped;
        lastExclusiveToken = other.lastExclusiveToken;
        sequence = other.sequence;
        zxid = other.zxid;
        lastSession = other.lastSession;
        lastToken = other.lastToken;
        parentExists = other.parentExists;
        sides = new ContentionSide[other.sides.length];
        for (int i = 0; i < sides.length; i++) {
            sides[i] = new ContentionSide(this, other.sides[i]);
        }
    }

    ContentionWorld copy() {
        return new ContentionWorld(this);
    }

    /**
     * Returns the possible fault-free moves, omitting orders that make no difference.
     *
     * <p>Delivering a reply does not affect other participants, so it is the only move returned if no fault can
     * intervene. Participants without faults are interchangeable until their znodes exist, so those are created in a
     * fixed order.
     *
     * @param spared the index of the first participant that is exempt from faults, as are all later ones
     */
    List<Action> progress(int spared) {
        for (int i = spared; i < sides.length; i++) {
            if (!sides[i].answers.isEmpty()) {
                return List.of(new Action(Move.DELIVER, i));
            }
        }
        List<Action> actions = progress();
        for (int i = spared + 1; i < sides.length; i++) {
            if (sides[i - 1].fresh()
                    && rules.kinds().get(i - 1).equals(rules.kinds().get(i))) {
                int next = i;
                actions.removeIf(action -> action.contender() == next);
            }
        }
        return actions;
    }

    /** Returns the moves that make progress. */
    List<Action> progress() {
        List<Action> actions = new ArrayList<>();
        for (ContentionSide side : sides) {
            side.add(actions, Move.SERVE, side.connected && !side.requests.isEmpty());
            side.add(actions, Move.DELIVER, !side.answers.isEmpty());
            side.add(actions, Move.RELEASE, side.holds);
            side.add(actions, Move.RESUME, !side.connected && side.session != 0 && !side.told(side.session));
            side.add(
                    actions,
                    Move.LOSE,
                    !side.finished && !side.connected && side.session != 0 && side.lostSession == 0);
            side.add(actions, Move.EXPIRE, side.lostSession != 0);
            side.add(actions, Move.RENEW, side.session == 0 && !side.finished);
            side.add(actions, Move.PAUSE_OVER, side.pause != 0 && side.connected);
            side.add(actions, Move.READER_LEAVES, downgraded != null && downgrader == side.index && !side.holds);
        }
        if (actions.isEmpty()) {
            // Let participants set the delayed watch on their own znode only when nothing else can happen. Setting it
            // earlier is explored as a fault.
            for (ContentionSide side : sides) {
                side.add(actions, Move.LINGER, !side.finished && !side.lingered);
            }
        }
        return actions;
    }

    /** Returns the possible faults. */
    List<Action> faults(int spared) {
        List<Action> actions = new ArrayList<>();
        for (ContentionSide side : List.of(sides).subList(0, spared)) {
            boolean live = !side.finished;
            side.add(actions, Move.BREAK, live && side.connected);
            side.add(actions, Move.GIVE_UP, live && !side.admitted && !side.gaveUp);
            side.add(actions, Move.KICK, nodeOf(side) != null);
            side.add(actions, Move.LEASE_EXPIRING, side.holds);
            side.add(actions, Move.REPEAT, live && side.lastTold != null);
            side.add(actions, Move.LINGER, live && !side.lingered);
            side.add(actions, Move.REVOKE, live && nodeOf(side) != null);
            boolean writer = rules.kinds().get(side.index).label().equals(AdmissionRule.WRITER_LABEL);
            side.add(actions, Move.DOWNGRADE, writer && side.holds && !side.kicked && downgraded == null);
        }
        return actions;
    }

    private String nodeOf(ContentionSide side) {
        return nodes.entrySet().stream()
                .filter(e -> e.getValue().owner() == side.session)
                .map(Map.Entry::getKey)
                .filter(name -> !name.equals(downgraded))
                .findFirst()
                .orElse(null);
    }

    void apply(Action action) {
        ContentionSide side = sides[action.contender()];
        switch (action.move()) {
            case SERVE -> serve(side, side.requests.poll());
            case DELIVER -> side.tell(side.answers.poll());
            case RELEASE, GIVE_UP -> side.abandon();
            case BREAK -> side.breakConnection();
            case RESUME -> resume(side);
            case LOSE -> side.lose();
            case EXPIRE -> expire(side);
            case RENEW -> renew(side);
            case KICK -> {
                String name = nodeOf(side);
                side.kicked = true;
                delete(name);
            }
            case LEASE_EXPIRING -> side.tell(new ContentionInput.LeaseExpiring());
            case PAUSE_OVER -> {
                int ticket = side.pause;
                side.pause = 0;
                side.tell(new ContentionInput.PauseOver(ticket));
            }
            case REPEAT -> side.tell(side.lastTold);
            case LINGER -> {
                side.lingered = true;
                side.tell(new ContentionInput.OwnWatchDue());
            }
            case REVOKE -> revoke(nodeOf(side));
            case DOWNGRADE -> downgrade(side);
            case READER_LEAVES -> {
                String name = downgraded;
                downgraded = null;
                delete(name);
            }
        }
        check();
    }

    private void downgrade(ContentionSide side) {
        downgraded = "_c_d-" + AdmissionRule.READER_LABEL + OwnNode.numberOf(side.name);
        downgrader = side.index;
        nodes.put(downgraded, new Node(++zxid, side.session));
    }

    /** Fails the test if there are too many holders, or if a holder has no znode. */
    private void check() {
        int holders = downgraded == null || !nodes.containsKey(downgraded) ? 0 : 1;
        ContentionSide alone = null;
        for (ContentionSide side : sides) {
            boolean becomesReader = downgraded != null && downgrader == side.index;
            if (side.holds && !side.kicked && !becomesReader) {
                holders++;
                Node node = nodes.get(side.name);
                require(node != null && node.czxid() == side.token, "holder " + side.index + " has no node");
                alone = rules.kinds().get(side.index).exclusive() ? side : alone;
            }
        }
        require(holders <= rules.holdersMax(), holders + " holders");
        require(alone == null || holders == 1, "another one beside exclusive holder");
    }

    /** Checks a terminal state, in which no move is possible. */
    void checkEnd() {
        for (ContentionSide side : sides) {
            require(side.finished, "participant " + side.index + " waits for ever");
            require(side.admitted || side.gaveUp, "participant " + side.index + " ended without an answer");
        }
        require(nodes.isEmpty(), "nodes left behind: " + nodes);
    }

    boolean admitted(int participant) {
        return sides[participant].admitted;
    }

    void require(boolean condition, String message) {
        if (!condition) {
            throw new AssertionError(message + "\n" + this);
        }
    }

    // ---- the server

    private void serve(ContentionSide side, ContentionOutput request) {
        if (request instanceof ContentionOutput.CreateNode create) {
            if (!parentExists) {
                side.answers.add(new ContentionInput.Failed(create.ticket(), NodeFailure.CONFLICT));
                return;
            }
            String number = Integer.toString(sequence++);
            String name = create.prefix() + "0".repeat(10 - number.length()) + number;
            nodes.put(name, new Node(++zxid, side.session));
            childrenChanged();
            side.answers.add(new ContentionInput.Created(create.ticket(), name, zxid, side.session));
        } else if (request instanceof ContentionOutput.CreateParents parents) {
            parentExists = true;
            side.answers.add(new ContentionInput.ParentsCreated(parents.ticket()));
        } else if (request instanceof ContentionOutput.ListChildren list) {
            side.answers.add(new ContentionInput.Listed(list.ticket(), List.copyOf(nodes.keySet())));
        } else if (request instanceof ContentionOutput.WatchNode watch) {
            Node node = nodes.get(watch.name());
            if (node == null) {
                side.answers.add(new ContentionInput.NodeMissing(watch.ticket()));
            } else {
                watches.add(new Watch(side.index, watch.ticket(), watch.name()));
                side.answers.add(new ContentionInput.NodeSeen(
                        watch.ticket(), node.czxid(), node.owner(), revokedNodes.contains(watch.name())));
            }
        } else if (request instanceof ContentionOutput.WatchChildren watch) {
            int ticket = watch.ticket();
            watches.add(new Watch(side.index, ticket, CHILDREN));
            side.answers.add(new ContentionInput.Listed(ticket, List.copyOf(nodes.keySet())));
        } else if (request instanceof ContentionOutput.RemoveNode remove) {
            boolean there = nodes.containsKey(remove.name());
            delete(remove.name());
            side.answers.add(
                    there
                            ? new ContentionInput.Removed(remove.ticket())
                            : new ContentionInput.Failed(remove.ticket(), NodeFailure.CONFLICT));
        } else {
            throw new IllegalStateException("not a request: " + request);
        }
    }

    private void childrenChanged() {
        for (Watch watch : List.copyOf(watches)) {
            if (watch.name().equals(CHILDREN) && sides[watch.contender()].connected) {
                watches.remove(watch);
                sides[watch.contender()].answers.add(new ContentionInput.ChildrenChanged(watch.ticket()));
            }
        }
    }

    private void revoke(String name) {
        revokedNodes.add(name);
        for (Watch watch : List.copyOf(watches)) {
            if (watch.name().equals(name) && sides[watch.contender()].connected) {
                watches.remove(watch);
                sides[watch.contender()].answers.add(new ContentionInput.NodeChanged(watch.ticket()));
            }
        }
    }

    private void delete(String name) {
        if (nodes.remove(name) == null) {
            return;
        }
        deletions++;
        childrenChanged();
        for (Watch watch : List.copyOf(watches)) {
            if (watch.name().equals(name) && sides[watch.contender()].connected) {
                watches.remove(watch);
                sides[watch.contender()].answers.add(new ContentionInput.NodeDeleted(watch.ticket()));
            }
        }
    }

    private void resume(ContentionSide side) {
        side.connected = true;
        side.pause = 0;
        // the client first registers its watches again and receives the missed events
        for (Watch watch : List.copyOf(watches)) {
            if (watch.contender() == side.index && watch.name().equals(CHILDREN)) {
                watches.remove(watch);
                if (side.missed != deletions + sequence) {
                    side.answers.add(new ContentionInput.ChildrenChanged(watch.ticket()));
                }
            } else if (watch.contender() == side.index && !nodes.containsKey(watch.name())) {
                watches.remove(watch);
                side.answers.add(new ContentionInput.NodeDeleted(watch.ticket()));
            }
        }
        side.requests.addAll(side.unanswered);
        side.unanswered.clear();
        side.answers.add(new ContentionInput.SessionUp(side.session));
    }

    private void expire(ContentionSide side) {
        long session = side.lostSession;
        side.lostSession = 0;
        nodes.entrySet().stream()
                .filter(e -> e.getValue().owner() == session)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::delete);
    }

    private void renew(ContentionSide side) {
        side.session = ++lastSession;
        side.connected = true;
        side.pause = 0;
        side.requests.addAll(side.unanswered);
        side.unanswered.clear();
        side.answers.add(new ContentionInput.SessionUp(side.session));
    }

    /** Encodes the whole state as a short string. Worlds with equal strings behave identically. */
    String fingerprint() {
        StringBuilder text = new StringBuilder(400);
        nodes.forEach((name, node) ->
                Brief.add(name, text).append(node.czxid()).append('o').append(node.owner()));
        for (Watch watch : watches) {
            Brief.add(watch.name(), text)
                    .append('w')
                    .append(watch.contender())
                    .append('t')
                    .append(watch.ticket());
        }
        text.append('q')
                .append(sequence)
                .append('k')
                .append(lastToken)
                .append(',')
                .append(lastExclusiveToken);
        text.append(',').append(deletions).append(revokedNodes.size());
        if (downgraded != null || readerStopped != null) {
            text.append('d').append(downgraded != null).append(downgrader);
        }
        for (ContentionSide side : sides) {
            side.fingerprint(text.append('|'));
        }
        return text.toString();
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder()
                .append(nodes)
                .append(watches)
                .append(sequence)
                .append(' ')
                .append(lastToken)
                .append('\n');
        for (ContentionSide side : sides) {
            text.append(side).append('\n');
        }
        return text.toString();
    }
}
