package dev.baton.recipes.internal.node;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Shortens a stack trace so that it fits into a znode, and still shows where the application has failed. The root cause
 * comes first:
 *
 * <pre>
 * java.util.NoSuchElementException: No value present
 *   at java.util.Optional.orElseThrow(Optional.java:377)
 *   ... 12 more
 *   at com.example.Post.send(Post.java:21)
 * Wrapped by: ...
 * </pre>
 */
public final class StackSummary {
    private static final int CAUSES_MAX = 20;
    private static final int TOP_FRAMES_MAX = 8;
    private static final int APPLICATION_FRAMES_MAX = 3;
    private static final int HEADING_BYTES_MAX = 160;

    /** The classes that lie between the start of a thread and the application's handler. */
    private static final Pattern INFRASTRUCTURE = Pattern.compile("(java|javax|jakarta|jdk|sun|com\\.sun|kotlinx?|scala"
            + "|groovy|reactor|dev\\.baton\\.(client|recipes|bindings|spring)|org\\.(springframework|aspectj)"
            + "|io\\.(micrometer|netty|opentelemetry|github\\.resilience4j))\\..*");

    private record Cause(String heading, List<StackTraceElement> frames) {}

    private final List<Cause> causes;

    /**
     * The packages of the application, such as {@code com.example}. No list of libraries could be complete, so they are
     * those of the outermost frames that are not infrastructure: the handler, or what it has run on another thread.
     */
    private final Set<String> applicationPackages;

    private StackSummary(List<Cause> causes) {
        this.causes = causes;
        this.applicationPackages = causes.stream()
                .flatMap(cause -> cause.frames().reversed().stream()
                        .filter(frame -> !isInfrastructure(frame))
                        .limit(1))
                .map(StackSummary::rootPackageOf)
                .collect(Collectors.toSet());
    }

    /** Summarizes an error. This runs user code, so the event loop must not call it. */
    public static String of(Throwable error, int maxBytes) {
        StackSummary summary;
        try {
            summary = new StackSummary(causesOf(error));
        } catch (RuntimeException | Error e) {
            return ""; // an exception can override what is called here, and its failure must still be recorded
        }
        String text = summary.format(TOP_FRAMES_MAX);
        // The top frames give way to those of the application, and to the other causes.
        for (int top = TOP_FRAMES_MAX - 1; top >= 0 && text.getBytes(StandardCharsets.UTF_8).length > maxBytes; top--) {
            text = summary.format(top);
        }
        return ErrorText.truncate(text, maxBytes);
    }

    private static List<Cause> causesOf(Throwable error) {
        List<Cause> causes = new ArrayList<>();
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable next = error; next != null && seen.size() < CAUSES_MAX && seen.add(next); ) {
            String heading = ErrorText.truncate(next.toString(), HEADING_BYTES_MAX);
            causes.addFirst(new Cause(heading.replaceAll("\\p{Cntrl}+", " "), List.of(next.getStackTrace())));
            next = next.getCause();
        }
        return causes;
    }

    /** @param top how many of the root cause's top frames to show. A wrapper gets at most one */
    private String format(int top) {
        List<String> lines = new ArrayList<>();
        Set<StackTraceElement> shown = new HashSet<>();
        for (Cause cause : causes) {
            boolean root = lines.isEmpty();
            lines.add((root ? "" : "Wrapped by: ") + cause.heading());
            Set<Integer> essential = essentialIndexes(cause.frames());
            int skipped = 0;
            for (int i = 0; i < cause.frames().size(); i++) {
                StackTraceElement frame = cause.frames().get(i);
                // A wrapper mostly has the same frames of the application as its cause.
                if (i < (root ? top : Math.min(top, 1)) || (essential.contains(i) && !shown.contains(frame))) {
                    if (skipped > 0) {
                        lines.add("  ... " + skipped + " more");
                    }
                    lines.add("  at " + withoutModule(frame));
                    shown.add(frame);
                    skipped = 0;
                } else {
                    skipped++;
                }
            }
        }
        return String.join("\n", lines);
    }

    /** Returns the application's first frames and its last, and the first of any library, which may be the team's. */
    private Set<Integer> essentialIndexes(List<StackTraceElement> frames) {
        List<Integer> candidates = IntStream.range(0, frames.size())
                .filter(i -> !isInfrastructure(frames.get(i)))
                .boxed()
                .toList();
        Set<Integer> essential = new HashSet<>(candidates.subList(0, Math.min(1, candidates.size())));
        List<Integer> own = candidates.stream()
                .filter(i -> applicationPackages.contains(rootPackageOf(frames.get(i))))
                .filter(i -> !frames.get(i).getClassName().contains("$$")) // a generated proxy has no source
                .toList();
        own.stream().limit(APPLICATION_FRAMES_MAX).forEach(essential::add);
        if (!own.isEmpty()) {
            essential.add(own.getLast()); // the listener or the job's method
        }
        return essential;
    }

    private static boolean isInfrastructure(StackTraceElement frame) {
        return INFRASTRUCTURE.matcher(frame.getClassName()).matches();
    }

    /** Returns up to two parts of the name of the frame's package. */
    private static String rootPackageOf(StackTraceElement frame) {
        List<String> parts = List.of(frame.getClassName().split("\\.", -1));
        return String.join(".", parts.subList(0, Math.min(2, parts.size() - 1)));
    }

    private static StackTraceElement withoutModule(StackTraceElement frame) {
        return new StackTraceElement(
                frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber());
    }
}
