package io.mlog.core.metadata.image;

/**
 * Bytes that are not metadata of a format this build knows: damaged, or written by a newer build.
 * The node must stop; after skipping a command its image would differ from those of the other
 * nodes.
 */
public final class MetadataFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Says what was expected and found, and what to do. */
    public MetadataFormatException(String message) {
        super(message);
    }
}
