package io.mlog.services.groups;

/**
 * A group in a list.
 *
 * @param type {@code classic}, {@code consumer} (KIP-848) or {@code streams} (KIP-1071), as Kafka's
 *     tools show it
 * @param protocolType {@code consumer}, {@code connect}, … of a classic group; empty when only
 *     offsets were committed
 * @param state as Kafka names it, such as {@code Stable} or {@code Empty}
 */
public record GroupListing(String group, String type, String protocolType, String state) {
    /** The state of a group that did not fit into memory and is only on disk. */
    public static final String UNLOADED = "Unknown";
}
