package io.mlog.admin.why;

import io.mlog.model.Remedy;
import io.mlog.model.TopicPartition;
import java.util.List;

/** The commands that the explanation of a share group suggests. */
final class ShareCommands {
    static final String WAIT = "errors.deadletterqueue.wait.enable=true";
    private static final String ENABLE = "errors.deadletterqueue.group.enable=true";
    private static final int MAX_TOPIC_LENGTH = 249;

    private ShareCommands() {}

    /** A share group may read uncommitted records, so the command does too. */
    static Remedy print(TopicPartition partition, long offset) {
        return Remedy.of("consume")
                .topic(partition.topic())
                .with(
                        "--partition",
                        Integer.toString(partition.partition()),
                        "--offset",
                        Long.toString(offset),
                        "--max",
                        "1",
                        "--uncommitted");
    }

    /** The topic gets no retention limit, which would delete pending dead letters. */
    static Remedy createDeadLetterTopic(String name) {
        return Remedy.of("topic create")
                .topic(name)
                .with(
                        "--config",
                        ENABLE,
                        "--config",
                        "retention.ms=-1",
                        "--config",
                        "retention.bytes=-1");
    }

    static Remedy enableDeadLetterTopic(String name) {
        return Remedy.of("topic alter").topic(name).with("--config", ENABLE);
    }

    /** Creates a dead-letter topic that is named after the group, and configures the group. */
    static List<Remedy> addDeadLetterTopic(String group) {
        String name = "dlq." + group.replaceAll("[^A-Za-z0-9._-]", "_");
        name = name.substring(0, Math.min(name.length(), MAX_TOPIC_LENGTH));
        return List.of(
                createDeadLetterTopic(name),
                configure(group, "errors.deadletterqueue.topic.name=" + name)
                        .with(
                                "--set",
                                "errors.deadletterqueue.copy.record.enable=true",
                                "--set",
                                WAIT));
    }

    /** Adds what an existing group lacks to be a queue. */
    static Remedy createQueue(String group, String topic) {
        return Remedy.of("queue create").topic(topic).option("--group", group);
    }

    static Remedy configure(String group, String setting) {
        return Remedy.of("config").option("--group", group).with("--set", setting);
    }

    static Remedy rewind(String group, String topic) {
        return Remedy.of("group seek")
                .option("--group", group)
                .option("--topic", topic)
                .with("--start");
    }
}
