package io.mlog.cluster.net;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Whether and with which keys a wire between nodes is sealed. Two nodes that can both seal always
 * do.
 *
 * @param keys the first seals, every one opens; none for a wire in clear
 * @param optional whether, at this moment, a node with keys still talks in clear with one that
 *     cannot seal; asked on any thread
 */
public record Sealing(List<ClusterKey> keys, BooleanSupplier optional) {
    /** No key: everything is in clear. */
    public static final Sealing NONE = required(List.of());

    public Sealing {
        keys = List.copyOf(keys);
    }

    /** Nothing in clear, if there is a key. */
    public static Sealing required(List<ClusterKey> keys) {
        return new Sealing(keys, () -> false);
    }

    /** Whether this node can seal. */
    public boolean hasKey() {
        return !keys.isEmpty();
    }

    /** Whether this node sends and accepts frames in clear now. */
    public boolean allowsClear() {
        return !hasKey() || optional.getAsBoolean();
    }
}
