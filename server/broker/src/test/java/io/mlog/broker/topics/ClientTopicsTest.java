package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.services.topics.ConfigChange;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientTopicsTest {
    private static final String INTERNAL = InternalTopics.CONSUMER_OFFSETS;

    private final List<String> done = new ArrayList<>();
    private final ClientTopics topics =
            new ClientTopics(
                    new Noted(),
                    new MetadataReserve(() -> MetadataImage.EMPTY, () -> 1, _ -> 0),
                    () -> true,
                    Optional::empty,
                    _ -> this.obstacle);
    private CompletableFuture<Optional<String>> obstacle =
            CompletableFuture.completedFuture(Optional.empty());
    private MetadataImage metadata = MetadataImage.EMPTY;

    @Test
    void theBrokersOwnTopicsAreNotShapedByClients() {
        refused(
                topics.create(NewTopic.withDefaults(INTERNAL), false),
                "created automatically when");
        refused(topics.create(NewTopic.withDefaults(INTERNAL), true), "created automatically when");
        refused(topics.ensureExists(INTERNAL), "created automatically when");
        refused(topics.delete(INTERNAL), "cannot be deleted");
        refused(topics.createPartitions(INTERNAL, 50, List.of(), false), "its partition count");
        refused(topics.alterConfigs(INTERNAL, change("cleanup.policy"), false), "cleanup.policy");
        refused(topics.replaceConfigs(INTERNAL, Map.of(), false), "as a whole");
        assertThat(done).isEmpty();
    }

    @Test
    void retentionCannotDeleteTheStateOfShareGroups() {
        for (String config : List.of("retention.ms", "retention.bytes")) {
            assertThat(
                            topics.alterConfigs(
                                            InternalTopics.SHARE_GROUP_STATE, change(config), false)
                                    .exceptionNow())
                    .hasMessageContaining("its " + config + " cannot be changed");
        }
        assertThat(done).isEmpty();
    }

    @Test
    void whatDoesNotHurtThemMayBeConfigured() {
        topics.alterConfigs(INTERNAL, change("segment.bytes"), false).join();

        assertThat(done).containsExactly("alters " + INTERNAL);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.mss, retention.ms",
        "retentoin.ms, retention.ms",
        "RETENTION_MS, retention.ms",
        "min.in.sync.replica, min.insync.replicas",
        "cleanup-policy, cleanup.policy",
        "segment.byte, segment.bytes"
    })
    void aNearMissOfAConfigIsRejectedWithASuggestion(String typed, String meant) {
        Map<String, String> configs = Map.of(typed, "1");
        for (CompletableFuture<TopicImage> result :
                List.of(
                        topics.create(new NewTopic("t", 1, 1, List.of(), configs), false),
                        topics.alterConfigs("t", change(typed), true),
                        topics.replaceConfigs("t", configs, false))) {
            assertThat(result.exceptionNow())
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            error -> assertThat(error.code()).isEqualTo(ErrorCode.INVALID_CONFIG))
                    .hasMessageContaining("did you mean '" + meant + "'?");
        }
        assertThat(done).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "message.format.version",
                "message.downconversion.enable",
                "message.timestamp.difference.max.ms",
                "internal.segment.bytes",
                "flush.bytes",
                "write.caching",
                "retention.local.target.ms",
                "retention.local.target.bytes",
                "redpanda.remote.write",
                "confluent.tier.enable",
                "confluent.value.schema.validation",
                "remote.log.msk.disable.policy",
                "diskless.enable",
                "owner"
            })
    void configsOfOtherVersionsAndVendorsAreKept(String name) {
        topics.alterConfigs("t", change(name), false).join();

        assertThat(done).containsExactly("alters t");
    }

    @Test
    void aTopicThatAlreadyHasANearMissCanBeAltered() {
        MetadataImage image = MetadataImage.EMPTY;
        HostPort address = new HostPort("localhost", 9094);
        for (MetadataCommand stored :
                List.of(
                        new MetadataCommand.CreateCluster("c"),
                        new MetadataCommand.RegisterBroker(
                                "n",
                                "d",
                                1,
                                null,
                                address,
                                address,
                                null,
                                MetadataLevel.told("test", "")),
                        new MetadataCommand.UnfenceBroker(1, 1, List.of()),
                        new MetadataCommand.CreateTopic(
                                "t",
                                new TopicId(1, 1),
                                1,
                                1,
                                List.of(),
                                Map.of("retention.mss", "1")))) {
            image = MetadataMachine.step(image, image.appliedIndex() + 1, stored).image();
        }
        metadata = image;

        topics.replaceConfigs("t", Map.of("retention.mss", "1", "retention.ms", "1"), false).join();
        topics.alterConfigs("t", change("retention.mss"), false).join();

        assertThat(done).containsExactly("replaces t", "alters t");
        assertThat(topics.alterConfigs("t", change("segment.mss"), false))
                .isCompletedExceptionally();
    }

    @Test
    void fullValidationIsRejectedOnlyIfTheRegistryReportsAnObstacle() {
        HostPort address = new HostPort("localhost", 9094);
        for (MetadataCommand stored :
                List.of(
                        new MetadataCommand.CreateCluster("c"),
                        new MetadataCommand.RegisterBroker(
                                "n",
                                "d",
                                1,
                                null,
                                address,
                                address,
                                null,
                                MetadataLevel.told("test", "")),
                        new MetadataCommand.RaiseLevel(MetadataLevel.NEWEST))) {
            metadata = MetadataMachine.step(metadata, metadata.appliedIndex() + 1, stored).image();
        }
        Map<String, String> full = Map.of("schema.validation", "full");
        obstacle = CompletableFuture.completedFuture(Optional.of("version 3 is unusable"));

        assertThat(topics.replaceConfigs("a", full, false).exceptionNow())
                .hasMessageContaining("version 3 is unusable");
        topics.replaceConfigs("b", Map.of("schema.validation", "id"), false).join();
        obstacle =
                CompletableFuture.failedFuture(new MlogException(ErrorCode.NOT_READY, "offline"));
        topics.replaceConfigs("c", full, false).join();

        assertThat(done).containsExactly("replaces b", "replaces c");
    }

    @Test
    void otherTopicsAreTheClients() {
        topics.create(NewTopic.withDefaults("t"), false).join();
        topics.ensureExists("t").join();
        topics.createPartitions("t", 2, List.of(), false).join();
        topics.alterConfigs("t", change("cleanup.policy"), false).join();
        topics.replaceConfigs("t", Map.of(), false).join();
        topics.delete("t").join();

        assertThat(done)
                .containsExactly(
                        "creates t", "ensures t", "grows t", "alters t", "replaces t", "deletes t");
    }

    private static List<ConfigChange> change(String name) {
        return List.of(new ConfigChange(name, ConfigChange.Operation.SET, "1"));
    }

    private static void refused(CompletableFuture<?> change, String why) {
        try {
            throw new AssertionError("a result where a refusal is due: " + change.join());
        } catch (CompletionException failure) {
            assertThat(failure.getCause())
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            refusal -> {
                                assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_TOPIC);
                                assertThat(refusal.reason())
                                        .contains(INTERNAL, "an internal topic", why);
                            });
        }
    }

    /** Does nothing but note it. */
    private final class Noted implements TopicService {
        private CompletableFuture<TopicImage> note(String what, String topic) {
            done.add(what + " " + topic);
            return CompletableFuture.completedFuture(
                    new TopicImage(topic, new TopicId(1, 1), List.of(), Map.of()));
        }

        @Override
        public MetadataImage metadata() {
            return metadata;
        }

        @Override
        public CompletableFuture<Long> actedOn(long index, long timeoutMs) {
            return CompletableFuture.completedFuture(index);
        }

        @Override
        public CompletableFuture<MetadataImage> caughtUp() {
            return CompletableFuture.completedFuture(MetadataImage.EMPTY);
        }

        @Override
        public CompletableFuture<TopicImage> create(NewTopic topic, boolean validateOnly) {
            return note("creates", topic.name());
        }

        @Override
        public CompletableFuture<TopicImage> ensureExists(String topic) {
            return note("ensures", topic);
        }

        @Override
        public CompletableFuture<Void> delete(String topic, TopicId expectedId) {
            return note("deletes", topic).thenApply(gone -> null);
        }

        @Override
        public CompletableFuture<TopicImage> createPartitions(
                String topic, int total, List<List<Integer>> assignments, boolean validateOnly) {
            return note("grows", topic);
        }

        @Override
        public CompletableFuture<TopicImage> alterConfigs(
                String topic, List<ConfigChange> changes, boolean validateOnly) {
            return note("alters", topic);
        }

        @Override
        public CompletableFuture<TopicImage> replaceConfigs(
                String topic, Map<String, String> configs, boolean validateOnly) {
            return note("replaces", topic);
        }
    }
}
