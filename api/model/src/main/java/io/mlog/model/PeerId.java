package io.mlog.model;

import java.util.Comparator;
import java.util.Objects;

/**
 * Identifies a member of the metadata quorum by its node ID and data directory. A broker that lost
 * its disk is a new peer with the same node ID, and does not inherit the old peer's vote.
 *
 * @param nodeId the node ID chosen by the operator
 * @param directoryId the random ID of the data directory
 * @hidden For mlog's own modules.
 */
public record PeerId(String nodeId, String directoryId) implements Comparable<PeerId> {
    private static final char SEPARATOR = '@';
    private static final Comparator<PeerId> ORDER =
            Comparator.comparing(PeerId::nodeId).thenComparing(PeerId::directoryId);

    public PeerId {
        Objects.requireNonNull(nodeId);
        if (nodeId.isEmpty() || directoryId.isEmpty() || directoryId.indexOf(SEPARATOR) >= 0) {
            throw new IllegalArgumentException(
                    "invalid peer with node ID '%s' and directory ID '%s': both are required, and the directory ID must not contain '@'"
                            .formatted(nodeId, directoryId));
        }
    }

    /**
     * Reads what {@link #toString} writes.
     *
     * @throws IllegalArgumentException with the text and the expected form
     */
    public static PeerId parse(String text) {
        int separator = text.lastIndexOf(SEPARATOR);
        if (separator < 0) {
            throw new IllegalArgumentException("'" + text + "' is not NODE@DIRECTORY");
        }
        return new PeerId(text.substring(0, separator), text.substring(separator + 1));
    }

    @Override
    public int compareTo(PeerId other) {
        return ORDER.compare(this, other);
    }

    /** {@code NODE@DIRECTORY}. */
    @Override
    public String toString() {
        return nodeId + SEPARATOR + directoryId;
    }
}
