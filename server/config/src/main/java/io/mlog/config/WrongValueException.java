package io.mlog.config;

/**
 * A value with a fault that a list of the allowed values does not explain. The message completes
 * "is refused: …" with the cause and what to do.
 */
final class WrongValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    WrongValueException(String message) {
        super(message);
    }
}
