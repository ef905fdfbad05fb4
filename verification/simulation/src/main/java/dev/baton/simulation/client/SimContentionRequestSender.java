package dev.baton.simulation.client;

import dev.baton.client.error.Applied;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.session.QuorumCheck;
import dev.baton.client.session.WatchUpdate;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.WatchEventType;
import dev.baton.recipes.internal.statemachine.ContentionCommands;
import dev.baton.recipes.internal.statemachine.ContentionMachine;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.path.ZnodePath;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends the commands of a participant as requests, and passes the replies to its state machine. */
abstract class SimContentionRequestSender implements ContentionCommands {
    private static final int ANY_VERSION = -1;

    private final SimClient client;
    private final String parent;
    private final Consumer<Consumer<ContentionMachine>> answers;

    SimContentionRequestSender(SimClient client, String parent, Consumer<Consumer<ContentionMachine>> answers) {
        this.client = client;
        this.parent = parent;
        this.answers = answers;
    }

    @Override
    public void create(int ticket, String prefix, @Nullable String replaced) {
        String path = ZnodePath.child(parent, prefix);
        client.submit(
                new Create2.Request(path, null, Acl.OPEN, CreateMode.EPHEMERAL_SEQUENTIAL.flag()),
                path,
                answer(ticket, response -> {
                    Create2.Response made = (Create2.Response) response;
                    return machine -> machine.created(
                            ticket,
                            ZnodePath.name(made.path()),
                            made.stat().czxid(),
                            made.stat().ephemeralOwner());
                }));
    }

    @Override
    public void createParents(int ticket) {
        Consumer<ContentionMachine> made = machine -> machine.done(ticket);
        ReplyCallback known = answer(ticket, response -> made);
        client.submit(
                new Create2.Request(parent, null, Acl.OPEN, CreateMode.PERSISTENT.flag()),
                parent,
                (response, zxid, error) -> {
                    if (error instanceof NodeExistsException) {
                        answers.accept(made);
                    } else {
                        known.take(response, zxid, error);
                    }
                });
    }

    @Override
    public void list(int ticket, boolean sync) {
        BatonException[] syncError = syncIf(sync);
        ReplyCallback listed = answer(
                ticket, response -> machine -> machine.listed(ticket, ((GetChildren.Response) response).children()));
        client.submit(
                new GetChildren.Request(parent, false),
                parent,
                (response, zxid, error) -> listed.take(response, zxid, error == null ? syncError[0] : error));
    }

    @Override
    public void watchChildren(int ticket) {
        client.submit(
                new GetChildren.Request(parent, true),
                parent,
                WatchUpdate.register(
                        WatchUpdate.Kind.CHILDREN, event -> answers.accept(machine -> machine.changed(ticket))),
                answer(
                        ticket,
                        response -> machine -> machine.listed(ticket, ((GetChildren.Response) response).children())));
    }

    @Override
    public void watchNode(int ticket, String name, boolean sync) {
        String path = ZnodePath.child(parent, name);
        BatonException[] syncError = syncIf(sync);
        ReplyCallback seen = answer(ticket, response -> {
            GetData.Response node = (GetData.Response) response;
            return machine ->
                    machine.nodeSeen(ticket, node.stat().czxid(), node.stat().ephemeralOwner(), false);
        });
        client.submit(
                new GetData.Request(path, true),
                path,
                WatchUpdate.register(WatchUpdate.Kind.DATA, event -> answers.accept(eventOf(ticket, event))),
                (response, zxid, error) -> {
                    if (error instanceof NoNodeException && syncError[0] == null) {
                        answers.accept(machine -> machine.nodeGone(ticket));
                    } else {
                        seen.take(response, zxid, syncError[0] == null ? error : syncError[0]);
                    }
                });
    }

    @Override
    public void delete(int ticket, String name) {
        String path = ZnodePath.child(parent, name);
        client.submit(
                new Delete.Request(path, ANY_VERSION),
                path,
                answer(ticket, response -> machine -> machine.done(ticket)));
    }

    /**
     * Sends a sync if required. The read that follows is pipelined behind it, and its reply is valid only if the sync
     * succeeded.
     */
    private BatonException[] syncIf(boolean confirmed) {
        BatonException[] failed = new BatonException[1];
        if (confirmed) {
            client.submit(QuorumCheck.REQUEST, parent, (response, zxid, error) -> failed[0] = error);
        }
        return failed;
    }

    private static Consumer<ContentionMachine> eventOf(int ticket, WatchedEvent event) {
        return event.type() == WatchEventType.NODE_DELETED
                ? machine -> machine.nodeGone(ticket)
                : machine -> machine.changed(ticket);
    }

    private ReplyCallback answer(int ticket, Function<OpResponse, Consumer<ContentionMachine>> success) {
        return (@Nullable OpResponse response, long zxid, @Nullable BatonException error) -> {
            if (error == null && response != null) {
                answers.accept(success.apply(response));
            } else if (error instanceof ClientClosedException || error instanceof AuthFailedException) {
                answers.accept(machine -> machine.clientClosed());
            } else {
                answers.accept(machine -> machine.failed(ticket, troubleOf(error)));
            }
        };
    }

    private static NodeFailure troubleOf(@Nullable BatonException error) {
        if (error instanceof NoNodeException) {
            return NodeFailure.CONFLICT;
        }
        if (error == null) {
            return NodeFailure.REFUSED;
        }
        if (error.applied() == Applied.UNKNOWN) {
            return NodeFailure.OUTCOME_UNKNOWN;
        }
        return error.retryable() ? NodeFailure.TRANSIENT : NodeFailure.REFUSED;
    }
}
