package io.mlog.links.source;

import static java.util.Objects.requireNonNull;

import io.mlog.model.MlogException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** The permissions of the link's user on the source. One that is not reported counts as granted. */
public record SourcePermissions(
        @Nullable Set<AclOperation> cluster, Map<String, TopicDescription> topics) {

    public static final ResourcePatternFilter ALL_TOPICS =
            new ResourcePatternFilter(ResourceType.TOPIC, null, PatternType.ANY);

    /** Blocks. */
    public static SourcePermissions read(Source source, List<String> topics) {
        source.checkClusterId();
        var cluster =
                source.admin()
                        .describeCluster(
                                new DescribeClusterOptions().includeAuthorizedOperations(true));
        var described =
                source.admin()
                        .describeTopics(
                                topics,
                                new DescribeTopicsOptions().includeAuthorizedOperations(true));
        return new SourcePermissions(
                source.await(cluster.authorizedOperations(), "describe the cluster"),
                source.await(described.allTopicNames(), "describe the topics"));
    }

    /** The ACLs of all topics; none if the source has no authorizer. Blocks. */
    public static Set<AclBinding> topicAcls(Source source) {
        try {
            var filter = new AclBindingFilter(ALL_TOPICS, AccessControlEntryFilter.ANY);
            return Set.copyOf(
                    source.await(source.admin().describeAcls(filter).values(), "list the ACLs"));
        } catch (MlogException failure) {
            if (Source.isCausedBy(failure, SecurityDisabledException.class)) {
                return Set.of();
            }
            throw failure;
        }
    }

    public boolean allowsOnCluster(AclOperation operation) {
        return allows(cluster, operation);
    }

    /** Those of the topics on which the user may not perform the operation. */
    public List<String> lacking(AclOperation operation, List<String> names) {
        return names.stream()
                .filter(name ->
                        !allows(requireNonNull(topics.get(name)).authorizedOperations(), operation))
                .toList();
    }

    private static boolean allows(@Nullable Set<AclOperation> granted, AclOperation operation) {
        return granted == null || granted.contains(operation);
    }
}
