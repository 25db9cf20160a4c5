package io.mlog.core.links;

import java.util.List;
import java.util.Optional;

/**
 * The topics that a vendor's brokers and tools keep for themselves. A link leaves them out, because
 * they are of no use in another cluster, and a fence would break the vendor's monitoring.
 */
public final class VendorTopics {
    private static final List<String> PREFIXES =
            List.of(
                    "__amazon_msk",
                    "__confluent",
                    "_confluent",
                    "__redpanda",
                    "_redpanda",
                    "__strimzi",
                    "strimzi.cruisecontrol",
                    "__CruiseControl",
                    "__KafkaCruiseControl");

    /** These topics hold the state of a user's own ksqlDB queries. */
    private static final String KSQL = "_confluent-ksql-";

    private VendorTopics() {}

    /**
     * Whether the topic is a vendor's, and none of the patterns names it. A pattern that contains
     * the vendor's prefix does so, but {@code .*} does not.
     *
     * @param matching the regular expressions that match the topic
     */
    public static boolean isLeftOut(String topic, List<String> matching) {
        Optional<String> prefix =
                PREFIXES.stream()
                        .filter(topic::startsWith)
                        .filter(_ -> !topic.startsWith(KSQL))
                        .findFirst();
        return prefix.isPresent()
                && matching.stream()
                        .noneMatch(pattern -> pattern.replace("\\", "").contains(prefix.get()));
    }
}
