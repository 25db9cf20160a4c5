package io.mlog.links.setup;

import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.links.source.Source;
import io.mlog.links.source.SourcePermissions;
import io.mlog.links.source.SourceProperties;
import io.mlog.links.sync.Leaders;
import io.mlog.links.sync.SourceGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What a rollback to Kafka needs from the source, and which of it the source lacks. The migration
 * report, the cutover and the rollback all use this class. Blocks, and changes nothing; one thread.
 *
 * <ul>
 *   <li>Always: versions of the requests that it sends, WRITE on the topics, message format v2, and
 *       READ on the groups.
 *   <li>For offsets without a committed record: WriteTxnMarkers, and the permission for it.
 *   <li>For each record: the topic's {@link Limits}.
 * </ul>
 */
public final class RollbackNeeds {
    private static final String PROBE = "mlog-link-permission-check";
    private static final long KAFKA_MAX_MESSAGE_BYTES = 1_048_588;

    /** The lowest usable version of each request. Kafka 2.8 has them all. */
    private static final Map<ApiKeys, Integer> VERSIONS =
            new TreeMap<>(
                    Map.of(
                            ApiKeys.PRODUCE, 7,
                            ApiKeys.FETCH, (int) Leaders.FETCH_VERSION,
                            ApiKeys.OFFSET_COMMIT, 2));

    private final Source source;
    private final MetadataResponse metadata;
    private final Map<String, Limits> limits = new TreeMap<>();

    /**
     * The configs with which the source validates the records of a topic.
     *
     * @param beforeMs how old a timestamp may be
     * @param afterMs how far ahead a timestamp may be
     */
    public record Limits(
            long maxMessageBytes,
            long segmentBytes,
            long beforeMs,
            long afterMs,
            boolean logAppendTime,
            boolean compacted,
            long minIsr,
            boolean oldFormat) {
        static Limits of(Map<String, String> configs) {
            boolean logAppendTime =
                    "LogAppendTime".equals(configs.get(TopicConfigs.MESSAGE_TIMESTAMP_TYPE));
            long differenceMs =
                    number(configs, "message.timestamp.difference.max.ms", Long.MAX_VALUE);
            ToLongFunction<String> timestampMs =
                    name -> {
                        long own = number(configs, name, Long.MAX_VALUE);
                        return logAppendTime
                                ? Long.MAX_VALUE
                                : own == Long.MAX_VALUE ? differenceMs : own;
                    };
            return new Limits(
                    number(configs, TopicConfigs.MAX_MESSAGE_BYTES, Long.MAX_VALUE),
                    number(configs, TopicConfigs.SEGMENT_BYTES, Long.MAX_VALUE),
                    timestampMs.applyAsLong(TopicConfigs.MESSAGE_TIMESTAMP_BEFORE_MAX_MS),
                    timestampMs.applyAsLong(TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS),
                    logAppendTime,
                    configs.getOrDefault(TopicConfigs.CLEANUP_POLICY, "").contains("compact"),
                    number(configs, "min.insync.replicas", 1),
                    configs.getOrDefault("message.format.version", "")
                            .matches("0\\.(8|9|10)\\..*"));
        }

        private static long number(Map<String, String> configs, String name, long otherwise) {
            String value = configs.getOrDefault(name, "");
            try {
                return Long.parseLong(value);
            } catch (NumberFormatException absent) {
                return otherwise;
            }
        }
    }

    public RollbackNeeds(Source source, Collection<String> topics) {
        this.source = source;
        this.metadata = source.metadata(topics);
        SourceTopics.readConfigs(
                source,
                SourceTopics.of(metadata).values(),
                (topic, configs) -> limits.put(topic.name(), Limits.of(configs.effective())),
                (_, why) -> {
                    throw new MlogException(ErrorCode.POLICY_VIOLATION, why);
                });
    }

    /**
     * Sentences about a later rollback, for a plan. Empty if nothing is known to prevent one.
     *
     * @param fencedByAcl the topics whose fence denies WRITE
     */
    public List<String> warnings(Set<String> fencedByAcl) {
        List<String> warnings = new ArrayList<>();
        List<String> lacking = lacking(fencedByAcl, warnings::add);
        List<String> groups =
                new SourceGroups(source)
                        .readOnly(
                                limits::containsKey,
                                count ->
                                        warnings.add(
                                                "READ, which a rollback needs, was not checked for "
                                                        + Plural.of(count, "group")));
        if (!groups.isEmpty()) {
            lacking.add(
                    "the source must first grant the link's user READ on the groups "
                            + Listing.names(groups));
        }
        lacking.forEach(
                reason -> warnings.add("a rollback will not be possible, because " + reason));
        lackOfMarkers()
                .ifPresent(reason ->
                        warnings.add(
                                "a rollback will not be possible after a transaction, compaction or retention in this cluster, because "
                                        + reason));
        addFor(
                warnings,
                "a rollback will not be possible once a new record is older than the source's limit for timestamps, in ",
                each -> each.beforeMs() != Long.MAX_VALUE);
        addFor(
                warnings,
                "a rollback will change the LogAppendTime timestamps of new records in ",
                Limits::logAppendTime);
        return warnings;
    }

    /**
     * Why no records can be returned, whatever they are.
     *
     * @param unknown receives a sentence about what cannot be checked while the fence exists
     */
    public List<String> lacking(Set<String> fencedByAcl, Consumer<String> unknown) {
        List<String> lacking = new ArrayList<>();
        ApiVersionsResponse versions =
                source.send(
                        source.anyNode(),
                        new ApiVersionsRequest.Builder((short) 3),
                        ApiVersionsResponse.class);
        VERSIONS.forEach((api, least) -> {
            var offered = versions.apiVersion(api.id);
            if (offered == null || offered.maxVersion() < least) {
                lacking.add(
                        "the source does not support version %d of the %s request"
                                .formatted(least, api.name));
            }
        });
        addFor(
                lacking,
                "the source has a message.format.version below 0.11 in ",
                Limits::oldFormat);
        List<String> readOnly = readOnly(fencedByAcl, unknown);
        if (!readOnly.isEmpty()) {
            lacking.add(
                    "the source must first grant the link's user WRITE on "
                            + Listing.names(readOnly));
        }
        return lacking;
    }

    private List<String> readOnly(Set<String> fencedByAcl, Consumer<String> unknown) {
        List<String> topics = List.copyOf(limits.keySet());
        List<String> denied =
                new ArrayList<>(
                        SourcePermissions.read(source, topics).lacking(AclOperation.WRITE, topics));
        List<String> hidden = denied.stream().filter(fencedByAcl::contains).toList();
        if (hidden.isEmpty()) {
            return denied;
        }
        // The fence denies WRITE to everyone, so only the other ACLs show what applies without it.
        Collection<AclBinding> acls = SourcePermissions.topicAcls(source);
        Optional<String> user =
                source.properties()
                        .find(SourceProperties.USER)
                        .map(name -> "User:" + name)
                        .filter(name ->
                                acls.stream()
                                        .anyMatch(acl -> acl.entry().principal().equals(name)));
        if (user.isEmpty()) {
            unknown.accept(
                    "the fence hides whether the link's user has WRITE on %s: the rollback checks that without the fence, and restores the fence if it is missing"
                            .formatted(Listing.names(hidden)));
        }
        denied.removeIf(topic ->
                fencedByAcl.contains(topic)
                        && user.map(name -> allowsWrite(acls, name, topic)).orElse(true));
        return denied;
    }

    private static boolean allowsWrite(Collection<AclBinding> acls, String user, String topic) {
        var applies = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH);
        return acls.stream()
                .filter(acl -> applies.matches(acl.pattern()))
                .map(AclBinding::entry)
                .anyMatch(entry ->
                        entry.permissionType() == AclPermissionType.ALLOW
                                && Set.of(AclOperation.WRITE, AclOperation.ALL)
                                        .contains(entry.operation())
                                && List.of(user, "User:*").contains(entry.principal()));
    }

    /**
     * Why the source would reject abort markers. The permission depends on the source's release, so
     * this sends a marker for a partition that cannot exist.
     */
    public Optional<String> lackOfMarkers() {
        var marker =
                new WritableTxnMarker()
                        .setTopics(
                                List.of(
                                        new WritableTxnMarkerTopic()
                                                .setName(PROBE)
                                                .setPartitionIndexes(List.of(-1))));
        var request =
                new WriteTxnMarkersRequest.Builder(
                        new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
        try {
            return source.send(source.anyNode(), request, WriteTxnMarkersResponse.class)
                            .errorCounts()
                            .containsKey(Errors.CLUSTER_AUTHORIZATION_FAILED)
                    ? Optional.of(
                            "the source must first grant the link's user ALTER on the cluster, or CLUSTER_ACTION before Kafka 3.8")
                    : Optional.empty();
        } catch (MlogException failure) {
            if (Source.isCausedBy(failure, UnsupportedVersionException.class)) {
                return Optional.of("the source does not support the WriteTxnMarkers request");
            }
            throw failure;
        }
    }

    /** A partition that rejects {@code acks=all} at the moment. */
    public Optional<String> underMinIsr() {
        return metadata.topicMetadata().stream()
                .flatMap(topic -> topic.partitionMetadata().stream())
                .filter(each ->
                        each.inSyncReplicaIds.size()
                                < Math.min(limitsOf(each.topic()).minIsr(), each.replicaIds.size()))
                .map(each -> each.topicPartition.toString())
                .findFirst();
    }

    public Limits limitsOf(String topic) {
        Limits found = limits.get(topic);
        if (found == null) {
            throw new MlogException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "a broker of the source does not list topic " + topic);
        }
        return found;
    }

    /** The broker's {@code message.max.bytes}, which applies to the topic without its fence. */
    public long defaultMaxMessageBytes(String topic) {
        var resource =
                new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic)
                        .setConfigurationKeys(List.of(TopicConfigs.MAX_MESSAGE_BYTES));
        var request =
                new DescribeConfigsRequestData()
                        .setIncludeSynonyms(true)
                        .setResources(List.of(resource));
        return source
                .send(
                        source.anyNode(),
                        new DescribeConfigsRequest.Builder(request),
                        DescribeConfigsResponse.class)
                .data()
                .results()
                .stream()
                .flatMap(result -> result.configs().stream())
                .flatMap(config -> config.synonyms().stream())
                .filter(synonym ->
                        synonym.source() != DescribeConfigsResponse.ConfigSource.TOPIC_CONFIG.id())
                .mapToLong(synonym -> Long.parseLong(synonym.value()))
                .findFirst()
                .orElse(KAFKA_MAX_MESSAGE_BYTES);
    }

    private void addFor(List<String> sentences, String start, Predicate<Limits> affected) {
        List<String> topics =
                limits.keySet().stream().filter(topic -> affected.test(limitsOf(topic))).toList();
        if (!topics.isEmpty()) {
            sentences.add(start + Listing.names(topics));
        }
    }
}
