package dev.baton.spring.config;

import java.io.Serial;
import java.util.List;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.validation.FieldError;

/** Says why the application cannot use changed properties. It has no stack trace, because the message names them. */
final class RefusedChangeException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    RefusedChangeException(String reason) {
        super(reason, null, false, false);
    }

    /** Describes a failure for the person who changed the properties, with one entry for each violated constraint. */
    static List<String> reasonsOf(Throwable failure) {
        String property = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException bind) {
                property = bind.getName() + ": ";
            }
        }
        String prefix = property;
        Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
        if (root instanceof BindValidationException invalid) {
            return invalid.getValidationErrors().getAllErrors().stream()
                    .map(error -> prefix
                            + (error instanceof FieldError field ? field.getField() + " " : "")
                            + (error.getDefaultMessage() != null ? error.getDefaultMessage() : error.getCode()))
                    .toList();
        }
        return List.of(prefix + (root.getMessage() != null ? root.getMessage() : root));
    }

    /** Returns only the reason, since an acknowledgment shows this text to the publisher. */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return String.valueOf(getMessage());
    }
}
