package io.mlog.cluster.gossip.wire;

import io.mlog.model.HostPort;
import java.util.regex.Pattern;

/**
 * A member as gossip names it: one boot of a node, and its address.
 *
 * @param nodeId in the form that {@code --node-id} requires
 * @param bootEpoch 0 or more
 */
public record BootIdentity(String nodeId, long bootEpoch, HostPort address) {
    private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    public BootIdentity {
        if (!NODE_ID.matcher(nodeId).matches()) {
            throw new IllegalArgumentException("invalid node id");
        }
        if (bootEpoch < 0) {
            throw new IllegalArgumentException("boot epoch " + bootEpoch + " is below 0");
        }
    }

    /**
     * Reads a name as {@link #id} writes it.
     *
     * @throws IllegalArgumentException when the text is not such a name
     */
    public static BootIdentity parse(String id, HostPort address) {
        int hash = id.lastIndexOf('#');
        if (hash < 0) {
            throw new IllegalArgumentException("the member id has no boot epoch");
        }
        return new BootIdentity(id.substring(0, hash), epoch(id.substring(hash + 1)), address);
    }

    /** The exception may be logged, so its message does not contain the text. */
    private static long epoch(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the boot epoch is not a number", e);
        }
    }

    /** The name of the boot, {@code nodeId#bootEpoch}. */
    public String id() {
        return nodeId + "#" + bootEpoch;
    }
}
