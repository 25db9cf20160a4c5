package io.mlog.rpc;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.Acl;
import io.mlog.model.InternalTopic;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import io.mlog.protocol.ListResources;
import io.mlog.protocol.ListResources.Resource;
import io.mlog.services.Services;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.ConfigEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** ListResources. */
final class ResourceListing {
    private static final int PAGE_CHARS = 256 << 10;

    /** The size of a resource in JSON, without its name and configs. */
    private static final int RESOURCE_CHARS = 64;

    private final Services services;

    ResourceListing(Services services) {
        this.services = services;
    }

    void addTo(RequestHandlers requests) {
        // A plan that is based on outdated metadata could miss that a change discards records.
        requests.on(
                ListResources.Request.class,
                (request, call) ->
                        call.continueWhenDone(
                                services.topics().caughtUp(),
                                image -> call.answerIfRoom(list(request, image, call.caller()))));
    }

    private ListResources.Response list(
            ListResources.Request request, MetadataImage image, Caller caller) {
        Listing listing =
                switch (request.kind()) {
                    case TOPIC -> topics(image);
                    case GROUP -> groups(image);
                    case CLUSTER -> cluster(image);
                };
        Predicate<String> allowed =
                name -> caller.may(Operation.DESCRIBE_CONFIGS, listing.type, name);
        List<String> visible = listing.names.stream().filter(allowed).sorted().toList();
        boolean seesAny =
                allowed.test(
                        listing.type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : Acl.ANY);
        Iterator<String> names =
                visible.stream()
                        .filter(name -> name.compareTo(request.after().orElse("")) > 0)
                        .iterator();
        List<Resource> page = new ArrayList<>();
        for (int chars = 0; chars < PAGE_CHARS && names.hasNext(); ) {
            Resource next = listing.describe.apply(names.next());
            page.add(next);
            chars += RESOURCE_CHARS + next.name().length() + next.configs().toString().length();
        }
        return new ListResources.Response(
                page,
                names.hasNext(),
                !seesAny || visible.size() < listing.names.size(),
                seesAny || !visible.isEmpty() ? listing.defaults : Map.of(),
                caller.principal(),
                caller.host());
    }

    private record Listing(
            ResourceType type,
            Collection<String> names,
            Function<String, Resource> describe,
            Map<String, String> defaults) {}

    private Listing topics(MetadataImage image) {
        Map<String, String> settings = values(settings());
        Map<String, String> defaults =
                values(
                        services.broker()
                                .topicConfigs(
                                        new TopicImage("new", TopicId.ZERO, List.of(), Map.of())
                                                .inheriting(image.defaultsInEffect())));
        // It depends on the replication factor.
        defaults.remove(TopicConfigs.MIN_INSYNC_REPLICAS);
        // No topic inherits these two: they are stored in each new topic.
        image.defaultsInEffect()
                .of(TopicConfigs.CLEANUP_POLICY)
                .ifPresent(policy -> defaults.put(TopicConfigs.CLEANUP_POLICY, policy));
        defaults.put(
                TopicConfigs.REMOTE_STORAGE_ENABLE,
                settings.getOrDefault("remote-storage-default", "false"));
        String schemasTopic =
                settings.getOrDefault("schemas-topic", InternalTopic.SCHEMAS.defaultName());
        return new Listing(
                ResourceType.TOPIC,
                image.topicsByName().keySet(),
                name -> topic(image.topic(name).orElseThrow(), image, schemasTopic),
                defaults);
    }

    private static Resource topic(TopicImage topic, MetadataImage image, String schemasTopic) {
        Map<String, String> configs = new HashMap<>(topic.visibleConfigs());
        boolean unknown = configs.keySet().removeIf(name -> TopicConfigs.find(name).isEmpty());
        return new Resource(
                topic.name(),
                configs,
                topic.partitions().size(),
                topic.replicationFactor(),
                topic.partitions().getFirst().origin().followsClusterSize(),
                unknown,
                InternalTopic.of(topic.name(), schemasTopic).isPresent(),
                TopicLink.of(image.links(), topic.id()).isPresent(),
                !image.links().isWritable(topic.id()));
    }

    private Listing groups(MetadataImage image) {
        return new Listing(
                ResourceType.GROUP,
                image.configs().keySet().stream()
                        .filter(owner -> owner.kind() == ConfigOwner.Kind.GROUP)
                        .map(ConfigOwner::name)
                        .toList(),
                name ->
                        resource(
                                name,
                                DeadLetterConfigs.withoutAuthors(
                                        image.configs(ConfigOwner.group(name)))),
                values(services.configs().describe(ConfigOwner.group(""))));
    }

    private Listing cluster(MetadataImage image) {
        Map<String, String> set = new HashMap<>(image.configs(ConfigOwner.ALL_BROKERS));
        set.keySet().removeIf(name -> !services.configs().isSetting(name));
        Map<String, String> defaults = new HashMap<>();
        for (ConfigEntry entry : settings()) {
            if (!entry.readOnly() && services.configs().isSetting(entry.name())) {
                startupValue(entry).ifPresent(value -> defaults.put(entry.name(), value));
            }
        }
        return new Listing(
                ResourceType.CLUSTER,
                List.of(ResourceType.CLUSTER_NAME),
                name -> resource(name, set),
                defaults);
    }

    private static Optional<String> startupValue(ConfigEntry entry) {
        return Stream.concat(
                        Stream.of(new ConfigEntry.Fallback(entry.value(), entry.source())),
                        entry.fallbacks().stream())
                .filter(each ->
                        each.source() == ConfigEntry.Source.BROKER
                                || each.source() == ConfigEntry.Source.DEFAULT)
                .findFirst()
                .map(ConfigEntry.Fallback::value);
    }

    private List<ConfigEntry> settings() {
        return services.configs().describe(ConfigOwner.broker(services.broker().brokerId()));
    }

    private static Map<String, String> values(List<ConfigEntry> entries) {
        Map<String, String> values = new HashMap<>();
        for (ConfigEntry entry : entries) {
            if (entry.value() != null) {
                values.put(entry.name(), entry.value());
            }
        }
        return values;
    }

    private static Resource resource(String name, Map<String, String> configs) {
        return new Resource(name, configs, 0, 0, false, false, false, false, false);
    }
}
