package dev.baton.recipes.internal.node;

import dev.baton.recipes.internal.statemachine.EphemeralNodeMachine;
import dev.baton.recipes.internal.statemachine.NodeCommands;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import dev.baton.wire.path.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A seeded model of one znode and the clients that use it. Each request waits at the server, and each reply on its way
 * back, until a random move delivers it. Connections break before or after the server executes a request. A client
 * declares its session lost before the server expires it, and until then the server may still execute that session's
 * requests.
 */
final class NodeWorld {
    /** The path of the modeled znode. */
    static final String PATH = "/node";

    enum Op {
        WATCH,
        READ,
        SYNC_AND_READ,
        LIST,
        CREATE,
        CREATE_PERSISTENT,
        CREATE_SEQUENTIAL,
        CREATE_WITH_TTL,
        WRITE,
        DELETE,
        REPLACE
    }

    /**
     * A simulated request for the znode or one of its children.
     *
     * @param other the TTL child to create, or null
     * @param done receives the path and the state of the znode
     */
    record Request(
            Op op,
            String path,
            byte[] data,
            int version,
            String other,
            BiConsumer<String, NodeSnapshot> done,
            Consumer<NodeFailure> failed) {
        boolean isRead() {
            return op == Op.WATCH || op == Op.READ || op == Op.SYNC_AND_READ || op == Op.LIST;
        }

        @Override
        public String toString() {
            return op + " " + path + " '" + new String(data, StandardCharsets.UTF_8) + "' version=" + version;
        }
    }

    /** A reply on its way to the client, or a watch event if there is no request. */
    private record Answer(Request request, Object content, Runnable delivery) {
        @Override
        public String toString() {
            return (request == null ? "" : request + " -> ") + content;
        }
    }

    /** The report recorded when {@link NodeCommands#declined} is called. */
    static final String DECLINED = "declined";

    private final Random random;
    final List<Side> sides = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    NodeSnapshot node = NodeSnapshot.MISSING;
    private long zxid;
    private long lastSession;

    /** The znode's state just before its most recent removal by a client. */
    NodeSnapshot removed = NodeSnapshot.MISSING;

    /**
     * The children of the znode that the state machines know. While a request for one of them is executed,
     * {@link #node} refers to that child.
     */
    final NavigableMap<String, NodeSnapshot> below = new TreeMap<>();

    private String about = "";
    private NodeSnapshot parent = NodeSnapshot.MISSING;
    private int lastNumber;

    /** How often a session had to find its znode by listing the children, because it did not know the name. */
    int foundByName;

    /** The number of requests that the server executed for lost sessions. */
    int lateServed;

    /** Selects the requests that the server rejects. */
    Predicate<Request> declined = request -> false;

    NodeFailure objection = NodeFailure.REFUSED;

    NodeWorld(long seed) {
        random = new Random(seed);
    }

    Random random() {
        return random;
    }

    /** Adds a client whose state machine maintains the znode. */
    Side add(Function<NodeCommands, EphemeralNodeMachine> machine) {
        Side side = connect();
        side.machine = machine.apply(side);
        side.events = side.machine;
        side.tell("starts", () -> side.events.sessionUp(side.session));
        return side;
    }

    /** Adds a client with a session. */
    Side connect() {
        Side side = new Side(sides.size());
        sides.add(side);
        side.session = ++lastSession;
        side.sessions.add(side.session);
        return side;
    }

    /** Makes some random moves, including faults. */
    void shake(int moves) {
        for (int i = 0; i < moves; i++) {
            Side side = sides.get(random.nextInt(sides.size()));
            switch (random.nextInt(16)) {
                case 0 -> side.breakConnection();
                case 1 -> side.lose();
                case 2 -> side.expire();
                case 3 -> side.serveLate();
                case 4 -> side.duplicateEvent();
                default -> side.progress();
            }
        }
    }

    /** Continues without faults until no move is possible. */
    void settle() {
        for (int calm = 0; calm < 3; ) {
            boolean moved = false;
            for (Side side : sides) {
                while (side.progress()) {
                    moved = true;
                    require(history.size() < 200_000, "never comes to rest");
                }
                moved |= side.expire();
            }
            calm = moved ? 0 : calm + 1;
        }
    }

    void require(boolean condition, String message) {
        if (!condition) {
            int from = Math.max(0, history.size() - 120);
            throw new AssertionError(message + "\nnode " + node + "\n" + sides + "\n"
                    + String.join("\n", history.subList(from, history.size())));
        }
    }

    private void log(String what) {
        history.add(what);
    }

    // ---- the server

    void foreignWrite(byte[] data) {
        if (node.exists()) {
            node = changed(data);
        } else {
            node = created(data, 0);
        }
        log("foreign write -> " + node);
        fire();
    }

    void foreignDelete() {
        if (node.exists()) {
            node = NodeSnapshot.MISSING;
            zxid++;
            log("foreign delete");
            fire();
        }
    }

    /** Deletes the children, as another client would. */
    void foreignDeleteBelow() {
        for (String name : List.copyOf(below.keySet())) {
            atChild(name, () -> {
                foreignDelete();
                return node;
            });
        }
    }

    void foreignChildren(List<String> children) {
        zxid++;
        node = new NodeSnapshot(true, node.bytes(), children, 0, Math.max(1, node.czxid()), node.mzxid(), 0, 0);
        log("children " + children);
        fire();
    }

    private NodeSnapshot created(byte[] data, long owner) {
        long id = ++zxid;
        return new NodeSnapshot(true, data, List.of(), 0, id, id, 0, owner);
    }

    private NodeSnapshot changed(byte[] data) {
        return new NodeSnapshot(true, data, node.children(), node.version() + 1, node.czxid(), ++zxid, 0, node.owner());
    }

    private void fire() {
        for (Side side : sides) {
            if (side.connected && side.watches() && side.watched.equals(about)) {
                side.answers.add(new Answer(null, "changed", side.watcher));
            }
        }
    }

    private Answer serve(Side side, long session, Request request) {
        if (declined.test(request)) {
            return failure(request, objection);
        }
        String path = request.path();
        if (request.op() == Op.CREATE_SEQUENTIAL) {
            below.values().forEach(other -> require(other.owner() != session, "a session has two nodes"));
            path += String.format("%010d", ++lastNumber);
        }
        String whole = path;
        NodeSnapshot result = path.equals(PATH)
                ? execute(side, session, request)
                : atChild(ZnodePath.name(path), () -> execute(side, session, request));
        return result == null
                ? failure(request, NodeFailure.CONFLICT)
                : new Answer(request, result, () -> request.done().accept(whole, result));
    }

    private static Answer failure(Request request, NodeFailure failure) {
        return new Answer(request, failure, () -> request.failed().accept(failure));
    }

    /** Returns the node after a request, or null after a conflict. */
    private NodeSnapshot execute(Side side, long session, Request request) {
        boolean hasVersion = node.exists() && (request.version() == -1 || node.version() == request.version());
        switch (request.op()) {
            case WATCH -> {
                side.watchedBy = session;
                side.watched = about;
                return node;
            }
            case READ, SYNC_AND_READ -> {
                return node;
            }
            case LIST -> {
                foundByName += below.values().stream().anyMatch(one -> one.owner() == session) ? 1 : 0;
                return withBelow();
            }
            case CREATE, CREATE_SEQUENTIAL -> {
                return node.exists() ? null : store(created(request.data(), session));
            }
            case CREATE_PERSISTENT, CREATE_WITH_TTL -> {
                if (node.exists() || (!about.isEmpty() && !parent.exists())) {
                    return null;
                }
                if (request.other() != null) {
                    below.put(ZnodePath.name(request.other()), created(bytes(""), 0));
                }
                return store(created(request.data(), 0));
            }
            case WRITE -> {
                return hasVersion ? store(changed(request.data())) : null;
            }
            case DELETE -> {
                if (!hasVersion) {
                    return node.exists() ? null : node;
                }
                require(side.sessions.contains(node.owner()), "removes what is not its own");
                removed = node;
                zxid++;
                return store(NodeSnapshot.MISSING);
            }
            case REPLACE -> {
                side.displaced += hasVersion && !side.sessions.contains(node.owner()) ? 1 : 0;
                return hasVersion ? store(created(request.data(), session)) : null;
            }
        }
        throw new IllegalStateException("not a request: " + request);
    }

    private NodeSnapshot store(NodeSnapshot next) {
        node = next;
        fire();
        return next;
    }

    /** Returns the current node, with these children. */
    private NodeSnapshot withBelow() {
        if (below.isEmpty()) {
            return node;
        }
        List<String> names = new ArrayList<>(node.children());
        names.addAll(below.keySet());
        return new NodeSnapshot(true, node.data(), names, node.version(), node.czxid(), node.mzxid(), 0, node.owner());
    }

    private <T> T atChild(String name, Supplier<T> action) {
        NodeSnapshot self = node;
        String before = about;
        parent = self;
        node = below.getOrDefault(name, NodeSnapshot.MISSING);
        about = name;
        T result = action.get();
        if (node.exists()) {
            below.put(name, node);
        } else {
            below.remove(name);
        }
        node = self;
        about = before;
        return result;
    }

    // ---- a client

    final class Side implements NodeCommands {
        final int index;
        EphemeralNodeMachine machine;
        SessionEvents events;
        Runnable watcher = () -> {};
        final Deque<Request> requests = new ArrayDeque<>();
        private final Deque<Answer> answers = new ArrayDeque<>();
        private final Deque<Request> late = new ArrayDeque<>();

        /**
         * The reports of the state machine: a snapshot if the znode is present, an {@link Absence}, or
         * {@link #DECLINED}.
         */
        final List<Object> reports = new ArrayList<>();

        /** The last reported name of a sequential node. */
        String name = "none";

        /** Decides whether to keep edits made by other clients. */
        BinaryOperator<byte[]> merger = (own, found) -> null;

        final Set<Long> sessions = new HashSet<>();
        long session;
        long dying;
        long watchedBy;
        String watched = "";
        boolean connected = true;
        boolean finished;
        boolean present;
        int displaced;
        final Deque<Runnable> pauses = new ArrayDeque<>();

        /** The attempt numbers of all backoffs so far. A larger number means a longer delay. */
        final List<Integer> attempts = new ArrayList<>();

        Side(int index) {
            this.index = index;
        }

        boolean watches() {
            return watchedBy == session && session != 0;
        }

        /** Delivers an event to the state machine unless it has finished, as a driver would. */
        void tell(Object what, Runnable event) {
            log(index + " " + what);
            if (!finished) {
                event.run();
            }
        }

        void setData(String data) {
            tell("wants " + data, () -> machine.setData(bytes(data)));
        }

        void stop(byte[] finalData) {
            tell("stops", () -> machine.stop(finalData));
        }

        private void duplicateEvent() {
            if (watches()) {
                tell("changed again", watcher);
            }
        }

        void send(Request request) {
            require(!finished, "request after the end: " + request);
            log(index + "   sends " + request);
            requests.add(request);
        }

        void after(int attempt, Runnable action) {
            require(!finished, "pause after the end");
            pauses.add(action);
            attempts.add(attempt);
        }

        private void send(int ticket, Op op, String path, byte[] data, int version) {
            BiConsumer<String, NodeSnapshot> done = (whole, node) -> {
                switch (op) {
                    case WATCH -> machine.watching(ticket);
                    case READ, SYNC_AND_READ, LIST -> machine.seen(ticket, node);
                    default -> machine.done(ticket, node);
                }
            };
            send(new Request(op, path, data, version, null, done, failure -> machine.failed(ticket, failure)));
        }

        @Override
        public void watch(int ticket, String path) {
            watcher = machine::changed;
            send(ticket, Op.WATCH, path, bytes(""), -1);
        }

        @Override
        public void read(int ticket, String path, boolean sync) {
            send(ticket, sync ? Op.SYNC_AND_READ : Op.READ, path, bytes(""), -1);
        }

        @Override
        public void list(int ticket, String path, boolean sync) {
            send(ticket, Op.LIST, path, bytes(""), -1);
        }

        @Override
        public void create(int ticket, String path, byte[] data) {
            send(ticket, Op.CREATE, path, data, -1);
        }

        @Override
        public void createSequential(int ticket, String prefix, byte[] data, Consumer<String> named) {
            BiConsumer<String, NodeSnapshot> done = (whole, node) -> {
                named.accept(whole);
                machine.done(ticket, node);
            };
            send(new Request(
                    Op.CREATE_SEQUENTIAL, prefix, data, -1, null, done, failure -> machine.failed(ticket, failure)));
        }

        @Override
        public void write(int ticket, String path, byte[] data, int version) {
            send(ticket, Op.WRITE, path, data, version);
        }

        @Override
        public void delete(int ticket, String path, int version) {
            send(ticket, Op.DELETE, path, bytes(""), version);
        }

        @Override
        public void replace(
                int ticket,
                String path,
                byte[] data,
                int version,
                int firstVersion) { // ignored: the model always starts at version 0, which is the harder case
            send(ticket, Op.REPLACE, path, data, version);
        }

        @Override
        public void pause(int ticket, int attempt) {
            after(attempt, () -> machine.backoffElapsed(ticket));
        }

        @Override
        public byte[] edited(byte[] own, byte[] found) {
            return merger.apply(own, found);
        }

        @Override
        public void named(String path) {
            name = ZnodePath.name(path);
        }

        @Override
        public void present(NodeSnapshot snapshot) {
            report(snapshot);
            require(snapshot.owner() == session, "present by another session's node");
            present = true;
        }

        @Override
        public void absent(Absence reason) {
            report(reason);
            present = false;
        }

        @Override
        public void declined(byte[] data, byte[] kept) {
            report(DECLINED);
        }

        private void report(Object report) {
            require(!finished, "report after the end: " + report);
            log(index + "   reports " + report);
            reports.add(report);
        }

        @Override
        public void finished() {
            require(!finished, "finishes twice");
            finished = true;
        }

        /** Takes one step without a fault. Returns false if there is none. */
        boolean progress() {
            if (!pauses.isEmpty() && random.nextInt(8) == 0) {
                tell("pause over", pauses.remove());
            } else if (!connected && session != 0) {
                resume();
            } else if (session == 0) {
                renew();
            } else if (!answers.isEmpty() && (requests.isEmpty() || random.nextBoolean())) {
                deliver(answers.poll());
            } else if (!requests.isEmpty()) {
                answers.add(serve(this, session, requests.poll()));
            } else if (!pauses.isEmpty()) {
                tell("pause over", pauses.remove());
            } else {
                return false;
            }
            return true;
        }

        /** Executes all pending requests, and then delivers all replies and events. */
        void roundTrip() {
            while (!requests.isEmpty()) {
                answers.add(serve(this, session, requests.poll()));
            }
            deliverAll();
        }

        void deliverAll() {
            while (!answers.isEmpty()) {
                deliver(answers.poll());
            }
        }

        private void deliver(Answer answer) {
            tell(answer, answer.delivery());
        }

        void breakConnection() {
            if (!connected || session == 0) {
                return;
            }
            connected = false;
            log(index + " breaks");
            // Replies in flight are lost. Reads are retried, and the outcome of other requests is unknown.
            List<Answer> failures = new ArrayList<>();
            List<Request> again = new ArrayList<>();
            for (Answer answer : answers) {
                if (answer.request() != null && answer.request().isRead()) {
                    again.add(answer.request());
                } else if (answer.request() != null) {
                    failures.add(failure(answer.request(), NodeFailure.OUTCOME_UNKNOWN));
                }
            }
            for (Request request : requests) {
                if (request.isRead()) {
                    again.add(request);
                } else if (random.nextInt(3) == 0) {
                    again.add(request); // the request had not been sent yet
                } else {
                    late.add(request);
                    failures.add(failure(request, NodeFailure.OUTCOME_UNKNOWN));
                }
            }
            answers.clear();
            requests.clear();
            requests.addAll(again);
            if (random.nextBoolean()) {
                late.clear(); // these requests are lost with the connection
            }
            failures.forEach(this::deliver);
            tell("is down", events::sessionDown);
            require(!present || finished, "present without a connection");
        }

        private void resume() {
            connected = true;
            late.clear(); // the ensemble rejects requests from the previous connection
            tell("resumes", () -> events.sessionUp(session));
        }

        void lose() {
            if (connected || session == 0 || dying != 0) {
                return;
            }
            dying = session;
            session = 0;
            tell("loses " + dying, () -> events.sessionLost(dying));
        }

        boolean expire() {
            if (dying == 0) {
                return false;
            }
            long gone = dying;
            dying = 0;
            late.clear();
            log(index + " expires " + gone);
            expireNode(gone);
            for (String name : List.copyOf(below.keySet())) {
                atChild(name, () -> expireNode(gone));
            }
            return true;
        }

        private boolean expireNode(long gone) {
            boolean goes = node.exists() && node.owner() == gone;
            if (goes) {
                node = NodeSnapshot.MISSING;
                zxid++;
                fire();
            }
            return goes;
        }

        private void renew() {
            session = ++lastSession;
            sessions.add(session);
            connected = true;
            tell("renews " + session, () -> events.sessionUp(session));
        }

        /** Executes a request of a lost session that is still in flight inside the ensemble. */
        void serveLate() {
            if (dying != 0 && !late.isEmpty()) {
                log(index + " late " + serve(this, dying, late.poll()));
                lateServed++;
            }
        }

        @Override
        public String toString() {
            return index + " session=" + session + " dying=" + dying + " connected=" + connected + " " + machine
                    + " requests=" + requests + " answers=" + answers + " pauses=" + pauses.size() + "\n";
        }
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static boolean holds(NodeSnapshot snapshot, String text) {
        return snapshot.exists() && Arrays.equals(snapshot.bytes(), bytes(text));
    }
}
