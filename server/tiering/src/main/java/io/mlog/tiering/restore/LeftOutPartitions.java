package io.mlog.tiering.restore;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The partitions that {@code --without-records} names, each as TOPIC:PARTITION, or all of a topic
 * as TOPIC. The usual TOPIC-PARTITION could also be the name of another topic. Immutable.
 */
final class LeftOutPartitions {
    private final Set<TopicPartition> partitions = new HashSet<>();

    /**
     * @throws MlogException if the source has no such topic or partition
     */
    LeftOutPartitions(Set<String> names, MetadataImage source) {
        names.stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .forEach(name -> add(name, source));
    }

    /** How the option names this partition. */
    static String nameOf(TopicPartition partition) {
        return partition.topic() + ":" + partition.partition();
    }

    boolean contains(TopicImage topic, int partition) {
        return partitions.contains(new TopicPartition(topic.name(), partition));
    }

    /** In ascending order. */
    List<Integer> of(TopicImage topic) {
        return numbers(topic).filter(each -> contains(topic, each)).boxed().toList();
    }

    private void add(String name, MetadataImage source) {
        int colon = name.indexOf(':');
        String topicName = colon < 0 ? name : name.substring(0, colon);
        TopicImage topic = source.topic(topicName).orElseThrow(() -> unknown(topicName, source));
        (colon < 0 ? numbers(topic) : IntStream.of(number(name.substring(colon + 1), topic)))
                .forEach(each -> partitions.add(new TopicPartition(topicName, each)));
    }

    private static IntStream numbers(TopicImage topic) {
        return IntStream.range(0, topic.partitions().size());
    }

    private static int number(String text, TopicImage topic) {
        int count = topic.partitions().size();
        if (text.matches("\\d{1,9}") && Integer.parseInt(text) < count) {
            return Integer.parseInt(text);
        }
        throw new MlogException(
                ErrorCode.INVALID_REQUEST,
                "--without-records names the partition '%s' of topic '%s', which has %s: give a number from 0 to %d after the colon"
                        .formatted(text, topic.name(), Plural.of(count, "partition"), count - 1));
    }

    private static MlogException unknown(String name, MetadataImage source) {
        String topic = name.replaceFirst("-\\d+$", "");
        String hint =
                source.topic(topic).isPresent()
                        ? ": to name a partition, write "
                                + topic
                                + ":"
                                + name.substring(topic.length() + 1)
                        : "";
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "--without-records names the topic '%s', which is not in the backup%s"
                        .formatted(name, hint));
    }
}
