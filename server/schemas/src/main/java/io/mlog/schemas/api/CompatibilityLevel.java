package io.mlog.schemas.api;

/** Which versions a new schema is compared with, and in which direction. */
enum CompatibilityLevel {
    NONE,
    BACKWARD,
    BACKWARD_TRANSITIVE,
    FORWARD,
    FORWARD_TRANSITIVE,
    FULL,
    FULL_TRANSITIVE;

    /** Whether consumers with the new schema must be able to read old records. */
    boolean readsOld() {
        return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
    }

    /** Whether consumers with an old schema must be able to read new records. */
    boolean isReadByOld() {
        return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
    }

    boolean isTransitive() {
        return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
    }
}
