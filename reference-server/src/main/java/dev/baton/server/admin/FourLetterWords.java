package dev.baton.server.admin;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers the four-letter words that arrive on a client port. */
public interface FourLetterWords {
    /**
     * Answers a four-letter word. Must be called on the event loop.
     *
     * @param firstBytes the first four bytes of a connection
     * @return a future for the response, which is completed on the event loop, or null if the bytes are not a
     *     four-letter word
     */
    @Nullable
    CompletableFuture<String> answer(int firstBytes);

    /** Returns the memory budget shared by all responses that are being sent. */
    AnswerMemory answerMemory();
}
