package io.mlog.links.sync;

import static java.util.Objects.requireNonNull;

import io.mlog.links.source.Source;
import io.mlog.links.sync.GroupOffsets.Group;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/** Reads the group configs that are set on a source. Blocks; changes nothing. */
record SourceGroupConfigs(Source source) {
    private static final int GROUPS_AT_ONCE = 100;

    /** By group; empty for a group whose configs the link's user may not read. */
    Map<String, Optional<Map<String, String>>> read() {
        Map<String, Optional<Map<String, String>>> found = new TreeMap<>();
        List<ConfigResource> groups = candidates();
        for (int from = 0; from < groups.size(); from += GROUPS_AT_ONCE) {
            var batch = groups.subList(from, Math.min(groups.size(), from + GROUPS_AT_ONCE));
            var configs = source.admin().describeConfigs(batch).values();
            for (ConfigResource group : batch) {
                found.put(group.name(), values(group.name(), requireNonNull(configs.get(group))));
            }
        }
        source.checkClusterId();
        return found;
    }

    /** Kafka lists the configured groups since 4.1. Earlier releases have no share groups. */
    private List<ConfigResource> candidates() {
        var listing =
                source.send(
                                source.anyNode(),
                                new ApiVersionsRequest.Builder((short) 3),
                                ApiVersionsResponse.class)
                        .apiVersion(ApiKeys.LIST_CONFIG_RESOURCES.id);
        if (listing == null || listing.maxVersion() < 1) {
            return List.of();
        }
        var groups =
                source.admin()
                        .listConfigResources(
                                Set.of(ConfigResource.Type.GROUP),
                                new ListConfigResourcesOptions());
        try {
            return List.copyOf(source.await(groups.all(), "list the groups that have configs"));
        } catch (MlogException e) {
            if (e.code() != ErrorCode.POLICY_VIOLATION) {
                throw e;
            }
            // The listing needs a permission on the cluster. Only share groups lose records
            // without their configs.
            return new GroupOffsets(new SourceBrokers(source), _ -> false)
                    .from("").stream()
                            .filter(Group::isShare)
                            .map(group ->
                                    new ConfigResource(ConfigResource.Type.GROUP, group.name()))
                            .toList();
        }
    }

    private Optional<Map<String, String>> values(String group, KafkaFuture<Config> described) {
        try {
            return Optional.of(
                    source
                            .await(described, "read the configs of group '%s'".formatted(group))
                            .entries()
                            .stream()
                            .filter(each ->
                                    each.source() == ConfigSource.DYNAMIC_GROUP_CONFIG
                                            && each.value() != null)
                            .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value)));
        } catch (MlogException e) {
            if (e.code() != ErrorCode.POLICY_VIOLATION) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
