package io.mlog.links.cutover;

import static java.util.Objects.requireNonNull;

import io.mlog.links.source.Source;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/** The permissions of the link's user on the source. One that is not reported counts as granted. */
public record SourceAccess(
        @Nullable Set<AclOperation> cluster, Map<String, TopicDescription> topics) {

    /** Blocks. */
    public static SourceAccess read(Source source, List<String> topics) {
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
        return new SourceAccess(
                source.await(cluster.authorizedOperations(), "describe the cluster"),
                source.await(described.allTopicNames(), "describe the topics"));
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
