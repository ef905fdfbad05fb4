package dev.baton.cli.main;

import dev.baton.cli.member.MembershipOwner;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.data.ErrorCode;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Translates exceptions into messages. */
final class Failures {
    private Failures() {}

    /** Returns the lack of memory that has caused a failure, or else the failure itself. */
    static Throwable reasonOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return cause;
            }
        }
        return failure;
    }

    /**
     * Returns the error message for an exception. Common errors use the same wording as ZooKeeper's shell, because
     * scripts look for it.
     */
    static String messageOf(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            return "Out of memory with a heap of " + (Runtime.getRuntime().maxMemory() >> 20) + " MiB: "
                    + failure.getMessage() + ". Set a larger -Xmx in BATON_JAVA_OPTS. A command that loads all znodes"
                    + " needs as much heap as the server.";
        }
        String path = failure instanceof BatonException refused ? refused.path() : null;
        if (path == null) {
            // Only a reconfiguration request has no path, so report the configuration znode.
            path = "/zookeeper/config";
        }
        if (failure instanceof NoNodeException) {
            return "Node does not exist: " + path;
        }
        if (failure instanceof NodeExistsException) {
            return "Node already exists: " + path;
        }
        if (failure instanceof NotEmptyException) {
            return "Node not empty: " + path;
        }
        if (failure instanceof NoAuthException) {
            return "Insufficient permission : " + path;
        }
        if (failure instanceof BadVersionException) {
            return "version No is not valid : " + path;
        }
        if (failure instanceof ServerErrorException refused && refused.code() == ErrorCode.RECONFIG_DISABLED) {
            return MembershipOwner.refusal(null);
        }
        // The message of these exceptions is just the path, so add an explanation.
        if (failure instanceof NoSuchFileException missing) {
            return "File not found: " + missing.getFile();
        }
        if (failure instanceof AccessDeniedException denied) {
            return "No permission to access " + denied.getFile()
                    + ". Run the command as root, or as the user that runs the server.";
        }
        if (failure instanceof DeadlineExceededException late && late.applied() == Applied.UNKNOWN) {
            return late.getMessage() + ". The change may still be applied, so check before you retry.";
        }
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }
}
