package io.mlog.tiering.objects;

import io.mlog.core.metadata.image.RemoteLog.Version;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.Extent;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of objects.
 *
 * <pre>
 * CLUSTER_ID/cluster/INDEX-TIME.image
 * CLUSTER_ID/erased/INDEX.TOPIC_ID
 * CLUSTER_ID/loans/TOPIC_ID.TOPIC_ID
 * CLUSTER_ID/logs/TOPIC_ID/PARTITION/SEQUENCE-EPOCH-NONCE.manifest
 *                                    SEQUENCE-EPOCH-NONCE-OFFSET.data
 *                                    SEQUENCE-EPOCH-NONCE-OFFSET.page
 * </pre>
 */
public final class Keys {
    private static final Pattern VERSIONED =
            Pattern.compile("(\\d{10})-(\\d{10})-(\\p{XDigit}{16})[-.].*");

    private static final Pattern DATA = Pattern.compile(".*-0(\\d{19})\\.data");

    private Keys() {}

    public static String backups(String cluster) {
        return cluster + "/cluster/";
    }

    public static String erasures(String cluster) {
        return cluster + "/erased/";
    }

    public static String loans(String cluster) {
        return cluster + "/loans/";
    }

    public static String topics(String cluster) {
        return cluster + "/logs/";
    }

    public static String directory(String cluster, TopicIdPartition partition) {
        return topics(cluster) + partition.topicId() + "/" + partition.partition() + "/";
    }

    public static String of(TopicIdPartition partition, Extent extent) {
        return directory(extent.owner(), extent.home(partition)) + extent.name();
    }

    public static String manifest(Version version) {
        return stem(version) + ".manifest";
    }

    public static String data(Version version, long baseOffset) {
        return String.format(Locale.ROOT, "%s-%020d.data", stem(version), baseOffset);
    }

    public static String page(Version version, long baseOffset) {
        return String.format(Locale.ROOT, "%s-%020d.page", stem(version), baseOffset);
    }

    /** The attempt that wrote an object; empty for a name that mlog does not write. */
    public static Optional<Version> versionOf(String name) {
        Matcher parts = VERSIONED.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(
                            new Version(
                                    Integer.parseInt(parts.group(1)),
                                    Integer.parseInt(parts.group(2)),
                                    Long.parseUnsignedLong(parts.group(3), 16)))
                    : Optional.empty();
        } catch (NumberFormatException tooLarge) {
            return Optional.empty();
        }
    }

    /** The base offset of a data object; negative for any other name. */
    public static long baseOfData(String name) {
        Matcher parts = DATA.matcher(name);
        return parts.matches() ? Long.parseUnsignedLong(parts.group(1)) : -1;
    }

    private static String stem(Version version) {
        return String.format(
                Locale.ROOT,
                "%010d-%010d-%016x",
                version.sequence(),
                version.leaderEpoch(),
                version.nonce());
    }
}
