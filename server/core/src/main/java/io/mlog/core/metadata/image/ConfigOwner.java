package io.mlog.core.metadata.image;

import java.util.Comparator;

/**
 * Whose configs the metadata keeps under {@link MetadataImage#configs}; those of a topic are in its
 * {@link TopicImage}.
 *
 * @param name a broker's number or a group's name; empty for all brokers
 */
public record ConfigOwner(Kind kind, String name) implements Comparable<ConfigOwner> {
    /** What can have configs. The order is part of the metadata's format. */
    public enum Kind {
        BROKER,
        GROUP
    }

    /** What holds for each broker that has no value of its own. */
    public static final ConfigOwner ALL_BROKERS = new ConfigOwner(Kind.BROKER, "");

    /** The config of {@link #ALL_BROKERS} that names the cluster. */
    public static final String CLUSTER_NAME = "cluster-name";

    /**
     * The config of {@link #ALL_BROKERS} that stands for {@link StoreIdentity#contested} at
     * metadata version 10, which has no store identity. It is no setting, so clients do not see it
     * and earlier releases ignore it. Its value is the ID of the cluster to which it applies,
     * because an earlier release copies it in a restore.
     */
    public static final String STORE_CONTESTED = "remote-store-contested";

    private static final Comparator<ConfigOwner> ORDER =
            Comparator.comparing(ConfigOwner::kind).thenComparing(ConfigOwner::name);

    public static ConfigOwner broker(int id) {
        return new ConfigOwner(Kind.BROKER, Integer.toString(id));
    }

    public static ConfigOwner group(String name) {
        return new ConfigOwner(Kind.GROUP, name);
    }

    @Override
    public int compareTo(ConfigOwner other) {
        return ORDER.compare(this, other);
    }
}
