package dev.baton.server.net.admin;

import dev.baton.data.ErrorCode;
import dev.baton.server.tree.Znode;
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.wire.op.Delete;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The {@code release_lock} command, which forcibly releases a lock. */
final class LockRelease {
    private LockRelease() {}

    /**
     * Deletes the znodes of the given lock holders from the lock named by the {@code path} parameter. The
     * {@code holders} parameter identifies the holders by fencing token, so the command never takes the lock from a
     * later holder. Only sequential znodes are deleted, because a fixed name may have been reused by a later holder
     * that this member does not know of yet.
     */
    static CompletableFuture<JsonObject> run(AdminContext context) {
        context.requireServing();
        String path = ZnodeCommands.pathOf(context);
        Set<Long> tokens = tokens(context.parameter("holders"));
        Znode lock = context.tree().find(path);
        List<Delete.Request> deletions = new ArrayList<>();
        if (lock != null) {
            lock.forEachChild(child -> {
                if (child.lifetime() == ZnodeLifetime.EPHEMERAL
                        && ZnodeCommands.isSequential(child.name())
                        && tokens.contains(child.stat().czxid())) {
                    deletions.add(new Delete.Request(child.path(), child.stat().version()));
                }
            });
        }
        if (deletions.isEmpty()) {
            return CompletableFuture.completedFuture(answer(path, 0));
        }
        OperatorSession session = OperatorSession.open(context);
        CompletableFuture<Integer> count = CompletableFuture.completedFuture(0);
        for (Delete.Request deletion : deletions) {
            count = count.thenCompose(before ->
                    session.call(deletion).thenApply(code -> before + (isReleased(deletion.path(), code) ? 1 : 0)));
        }
        return count.whenComplete((all, failure) -> session.close()).thenApply(all -> answer(path, all));
    }

    private static JsonObject answer(String path, int released) {
        return new JsonObject().with("path", path).with("released", released);
    }

    /** Returns whether the delete released the lock, or false if the holder had already released it. */
    private static boolean isReleased(String holder, ErrorCode code) {
        return switch (code) {
            case OK -> true;
            case NO_NODE -> false;
            default -> throw OperatorSession.refusal(holder, code);
        };
    }

    private static Set<Long> tokens(@Nullable String text) {
        Set<Long> tokens = new HashSet<>();
        try {
            for (String token : text == null ? new String[0] : text.split(",")) {
                tokens.add(Long.decode(token));
            }
        } catch (NumberFormatException e) {
            tokens.clear();
        }
        if (tokens.isEmpty()) {
            throw AdminException.badRequest(
                    "Parameter holders is missing or invalid. Expected fencing tokens from the 'locks'"
                            + " command, for example 0x1c,0x1f.");
        }
        return tokens;
    }
}
