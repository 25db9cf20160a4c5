package io.mlog.core.metadata.image;

/** Bounds of the metadata. They are part of the decisions: changing one needs a new level. */
public final class MetadataLimits {
    /** Most partitions of one topic. */
    public static final int PARTITIONS_OF_TOPIC = 10_000;

    /** Most partitions of all topics together. */
    public static final int PARTITIONS = 200_000;

    /** Most copies of one partition. */
    public static final int REPLICAS_OF_PARTITION = 100;

    /** Most partitions that one command may name: in ISR changes, elections and reassignments. */
    public static final int CHANGES_AT_ONCE = 10_000;

    /** Most producer ids one command may reserve. */
    public static final int PRODUCER_IDS_AT_ONCE = 1_000_000;

    /** Longest node id, directory id, rack, version or host, in characters. */
    public static final int NAME_LENGTH = 255;

    /** Longest value of a config, in characters. */
    public static final int CONFIG_VALUE_LENGTH = 4096;

    /** Most configs of one broker or group. */
    public static final int CONFIGS_OF_OWNER = 200;

    /** Most brokers and groups with configs of their own. */
    public static final int CONFIG_OWNERS = 10_000;

    /** Most users with a password, and most entities with quotas. */
    public static final int USERS = 10_000;

    /** Most ACLs. */
    public static final int ACLS = 50_000;

    /** Most members of all roles together. */
    public static final int ROLE_MEMBERS = 50_000;

    /** Longest author of a dead-letter config, with the author's groups, in characters. */
    public static final int AUTHOR_LENGTH = 128 * 1024;

    /** Most cluster links. */
    public static final int LINKS = 16;

    /** Most characters of a link's definition, including its certificates. */
    public static final int LINK_LENGTH = 512 * 1024;

    /** Most groups that one link records as moved. */
    public static final int MOVED_GROUPS = 100_000;

    private MetadataLimits() {}
}
