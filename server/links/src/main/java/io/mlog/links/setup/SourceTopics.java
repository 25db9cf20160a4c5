package io.mlog.links.setup;

import io.mlog.core.links.SourceConfigs;
import io.mlog.core.links.SourceTopic;
import io.mlog.links.source.Source;
import io.mlog.model.TopicId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.MetadataResponse;

/** Reads the topics of a source and their configs. Blocks. */
final class SourceTopics {
    /** Keeps a response with configs at a few hundred kilobytes. */
    private static final int TOPICS_PER_REQUEST = 200;

    private SourceTopics() {}

    /** The topics by name, without internal topics and those that are still being created. */
    static Map<String, SourceTopic> of(MetadataResponse metadata) {
        Map<String, SourceTopic> topics = new TreeMap<>();
        for (var topic : metadata.data().topics()) {
            if (!topic.partitions().isEmpty() && !SourceTopic.isInternal(topic.name())) {
                topics.put(
                        topic.name(),
                        new SourceTopic(
                                topic.name(),
                                new TopicId(
                                        topic.topicId().getMostSignificantBits(),
                                        topic.topicId().getLeastSignificantBits()),
                                topic.partitions().size(),
                                topic.partitions().stream()
                                        .mapToInt(it -> it.leaderEpoch())
                                        .max()
                                        .orElse(0)));
            }
        }
        return topics;
    }

    /** Passes each topic to one of the consumers, unless the topic was deleted in the meantime. */
    static void readConfigs(
            Source source,
            Collection<SourceTopic> topics,
            BiConsumer<SourceTopic, SourceConfigs> read,
            BiConsumer<SourceTopic, String> failed) {
        Iterator<SourceTopic> rest = topics.iterator();
        while (rest.hasNext()) {
            Map<String, SourceTopic> batch = new HashMap<>();
            DescribeConfigsRequestData request = new DescribeConfigsRequestData();
            while (rest.hasNext() && batch.size() < TOPICS_PER_REQUEST) {
                SourceTopic topic = rest.next();
                batch.put(topic.name(), topic);
                request.resources()
                        .add(
                                new DescribeConfigsResource()
                                        .setResourceType(ConfigResource.Type.TOPIC.id())
                                        .setResourceName(topic.name())
                                        .setConfigurationKeys(null));
            }
            DescribeConfigsResponse response =
                    source.send(
                            source.anyNode(),
                            new DescribeConfigsRequest.Builder(request),
                            DescribeConfigsResponse.class);
            for (var result : response.data().results()) {
                SourceTopic topic = batch.get(result.resourceName());
                Errors error = Errors.forCode(result.errorCode());
                if (topic != null && error == Errors.NONE) {
                    read.accept(topic, configsOf(result));
                } else if (topic != null && error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                    failed.accept(
                            topic,
                            "the source returns %s for the configs of topic '%s': the link's user needs DESCRIBE_CONFIGS on the topic"
                                    .formatted(error, topic.name()));
                }
            }
        }
    }

    private static SourceConfigs configsOf(
            DescribeConfigsResponseData.DescribeConfigsResult result) {
        Map<String, String> effective = new HashMap<>();
        Set<String> own = new HashSet<>();
        for (var config : result.configs()) {
            if (config.value() != null) {
                effective.put(config.name(), config.value());
            }
            if (config.configSource() == ConfigSource.TOPIC_CONFIG.id()) {
                own.add(config.name());
            }
        }
        return new SourceConfigs(effective, own);
    }
}
