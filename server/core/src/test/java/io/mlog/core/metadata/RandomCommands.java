package io.mlog.core.metadata;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.Credential;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.core.metadata.command.MetadataCommand.CompareImage;
import io.mlog.core.metadata.command.MetadataCommand.CreateCluster;
import io.mlog.core.metadata.command.MetadataCommand.CreatePartitions;
import io.mlog.core.metadata.command.MetadataCommand.CreateTopic;
import io.mlog.core.metadata.command.MetadataCommand.DeleteTopic;
import io.mlog.core.metadata.command.MetadataCommand.ReplaceTopicConfigs;
import io.mlog.core.metadata.command.MetadataCommand.SetConfigs;
import io.mlog.core.metadata.command.MetadataCommand.SetTopicConfigs;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.TopicConfig;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.ScramMechanism;
import io.mlog.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/** Commands of every kind from a seed, many of which hold and some of which are refused. */
final class RandomCommands {
    private static final List<String> CONFIGS =
            TopicConfigs.all().stream().map(TopicConfig::name).toList();

    private final Random random;
    private final RandomClusterCommands cluster;

    RandomCommands(long seed) {
        random = new Random(seed);
        cluster = new RandomClusterCommands(random);
    }

    /** A command that fits {@code image}, most often. */
    MetadataCommand next(MetadataImage image) {
        return switch (random.nextInt(24)) {
            case 0 ->
                    new CreateCluster(
                            "c" + random.nextInt(2), random.nextInt(1, MetadataLevel.NEWEST + 1));
            case 1 -> cluster.registration(image);
            case 2, 3, 4 ->
                    new CreateTopic(topic(), id(), small(), small(), assignments(), configs());
            case 5 -> new DeleteTopic(topic(), random.nextInt(3) == 0 ? id() : TopicId.ZERO);
            case 6 -> new CreatePartitions(topic(), small(), assignments());
            case 7 -> new SetTopicConfigs(topic(), many(this::edit));
            case 8 -> new ReplaceTopicConfigs(topic(), configs());
            case 9 -> new AllocateProducerIds(random.nextInt(2000) - 10);
            case 10 -> new SetConfigs(owner(), random.nextBoolean(), many(this::edit));
            case 11 -> new CompareImage(-1 - random.nextInt(5), random.nextLong());
            case 12 ->
                    new MetadataCommand.ChangeAccess(
                            many(this::accessEdit), random.nextInt(5) == 0);
            default -> cluster.next(image);
        };
    }

    private AccessEdit accessEdit() {
        String user = "user-" + random.nextInt(2);
        ScramMechanism mechanism = List.of(ScramMechanism.values()).get(random.nextInt(2));
        Acl acl =
                new Acl(
                        ResourceType.TOPIC,
                        "orders",
                        random.nextBoolean(),
                        Principals.ofUser(user),
                        "10.0.0.0/8",
                        Operation.READ,
                        random.nextBoolean());
        QuotaEntity entity =
                new QuotaEntity(
                        Optional.of(user), Optional.of("app").filter(_ -> random.nextBoolean()));
        QuotaKey key = List.of(QuotaKey.values()).get(random.nextInt(3));
        return switch (random.nextInt(6)) {
            case 0 -> new AccessEdit.AddAcl(acl);
            case 1 -> new AccessEdit.RemoveAcl(acl);
            case 2 ->
                    new AccessEdit.SetCredential(
                            user,
                            Credential.ofSalted(
                                    mechanism,
                                    new byte[] {(byte) small()},
                                    4096,
                                    new byte[mechanism.sizeBytes()]));
            case 3 -> new AccessEdit.RemoveCredential(user, mechanism);
            case 4 -> new AccessEdit.SetQuota(entity, key, 1 + random.nextDouble());
            default -> new AccessEdit.RemoveQuota(entity, key);
        };
    }

    private ConfigOwner owner() {
        return switch (random.nextInt(3)) {
            case 0 -> ConfigOwner.ALL_BROKERS;
            case 1 -> ConfigOwner.broker(random.nextInt(5));
            default -> ConfigOwner.group("group-" + random.nextInt(3));
        };
    }

    private ConfigEdit edit() {
        String name = CONFIGS.get(random.nextInt(CONFIGS.size()));
        return switch (random.nextInt(4)) {
            case 0 -> new ConfigEdit.Put(name, value());
            case 1 -> new ConfigEdit.Reset(name);
            case 2 -> new ConfigEdit.Append("cleanup.policy", "compact");
            default -> new ConfigEdit.Subtract("cleanup.policy", "delete");
        };
    }

    private Map<String, String> configs() {
        Map<String, String> configs = new HashMap<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            TopicConfig config = TopicConfigs.all().get(random.nextInt(CONFIGS.size()));
            configs.put(config.name(), random.nextInt(4) == 0 ? value() : config.defaultValue());
        }
        return configs;
    }

    private String value() {
        return List.of("1", "2000", "os", "-1", "delete", "", "producer").get(random.nextInt(7));
    }

    private List<List<Integer>> assignments() {
        return random.nextInt(4) == 0
                ? many(() -> List.of(1 + random.nextInt(2), 3 + random.nextInt(4)))
                : List.of();
    }

    private <T> List<T> many(Supplier<T> one) {
        List<T> list = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            list.add(one.get());
        }
        return list;
    }

    private String topic() {
        return "topic-" + random.nextInt(8);
    }

    private TopicId id() {
        return new TopicId(1, random.nextLong());
    }

    private int small() {
        return random.nextInt(6) - 1;
    }
}
