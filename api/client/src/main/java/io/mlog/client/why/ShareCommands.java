package io.mlog.client.why;

import io.mlog.model.TopicPartition;

/** The commands that the explanation of a share group suggests, quoted for a POSIX shell. */
final class ShareCommands {
    private static final String ENABLE = "--config errors.deadletterqueue.group.enable=true";
    static final String WAIT = "errors.deadletterqueue.wait.enable=true";
    private static final int MAX_TOPIC_LENGTH = 249;

    private ShareCommands() {}

    /** Share groups read uncommitted records by default, so the command does too. */
    static String print(TopicPartition partition, long offset) {
        return "mlog consume %s --partition %s --offset %s --max 1 --uncommitted"
                .formatted(topic(partition.topic()), partition.partition(), offset);
    }

    static String createDeadLetterTopic(String name) {
        return "mlog topic create %s %s".formatted(topic(name), ENABLE);
    }

    static String enableDeadLetterTopic(String name) {
        return "mlog topic alter %s %s".formatted(topic(name), ENABLE);
    }

    /** Creates a dead-letter topic that is named after the group, and configures the group. */
    static String addDeadLetterTopic(String group) {
        String name = "dlq." + group.replaceAll("[^A-Za-z0-9._-]", "_");
        name = name.substring(0, Math.min(name.length(), MAX_TOPIC_LENGTH));
        return createDeadLetterTopic(name)
                + " && "
                + configure(group, "errors.deadletterqueue.topic.name=" + name)
                + " --set errors.deadletterqueue.copy.record.enable=true --set "
                + WAIT;
    }

    static String configure(String group, String setting) {
        return "mlog config %s --set %s".formatted(option("--group", group), setting);
    }

    static String rewind(String group, String topic) {
        return "mlog group seek %s %s --start"
                .formatted(option("--group", group), option("--topic", topic));
    }

    private static String topic(String name) {
        return looksLikeOption(name) ? option("--topic", name) : Phrases.shellWord(name);
    }

    private static String option(String flag, String value) {
        return flag + (looksLikeOption(value) ? "=" : " ") + Phrases.shellWord(value);
    }

    /** A word that starts with {@code @} names a file of arguments. */
    private static boolean looksLikeOption(String word) {
        return word.startsWith("-") || word.startsWith("@");
    }
}
