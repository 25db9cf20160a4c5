package io.mlog.links.sync;

import static java.util.Objects.requireNonNull;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.links.source.Source;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.text.ShellWord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * Reports the group configs of a source that this cluster lacks. They are not copied, because a
 * dead-letter config acts with the permissions of the user who sets it. Blocks.
 */
public record GroupConfigs(Source source, MetadataImage image) {
    private static final int GROUPS_AT_ONCE = 100;
    private static final int MAX_WARNINGS = 20;

    /** A sentence for each group that differs or cannot be read. Never fails. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        try {
            List<ConfigResource> groups = configuredGroups();
            for (int from = 0; from < groups.size(); from += GROUPS_AT_ONCE) {
                var batch = groups.subList(from, Math.min(groups.size(), from + GROUPS_AT_ONCE));
                var configs = source.admin().describeConfigs(batch).values();
                for (ConfigResource group : batch) {
                    compare(group.name(), requireNonNull(configs.get(group)))
                            .ifPresent(warnings::add);
                    if (warnings.size() > MAX_WARNINGS) {
                        warnings.set(
                                MAX_WARNINGS,
                                "the configs of more groups may differ: set those above, and repeat the command");
                        return warnings;
                    }
                }
            }
        } catch (MlogException e) {
            warnings.add("the group configs could not be checked: " + e.reason());
        }
        return warnings;
    }

    /** Kafka lists them since 4.1. Earlier releases have no share or streams groups. */
    private List<ConfigResource> configuredGroups() {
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
        return source.await(groups.all(), "list the groups that have configs").stream()
                .sorted(Comparator.comparing(ConfigResource::name))
                .toList();
    }

    private Optional<String> compare(String group, KafkaFuture<Config> described) {
        Config there;
        try {
            there = source.await(described, "read the configs of group '%s'".formatted(group));
        } catch (MlogException e) {
            if (e.code() != ErrorCode.POLICY_VIOLATION) {
                throw e;
            }
            return Optional.of(
                    "group '%s' has configs on the source, which are not copied: to list them, allow the link's user DESCRIBE_CONFIGS on the group"
                            .formatted(group));
        }
        Map<String, String> here = image.configs(ConfigOwner.group(group));
        String options =
                there.entries().stream()
                        .filter(each ->
                                each.source() == ConfigSource.DYNAMIC_GROUP_CONFIG
                                        && each.value() != null
                                        && !each.value().equals(here.getOrDefault(each.name(), "")))
                        .map(each ->
                                " --set %s=%s"
                                        .formatted(
                                                ShellWord.of(each.name()),
                                                ShellWord.of(each.value())))
                        .sorted()
                        .collect(Collectors.joining());
        return options.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "group configs are not copied, so run this before the group moves: mlog config --group "
                                + ShellWord.of(group)
                                + options);
    }
}
