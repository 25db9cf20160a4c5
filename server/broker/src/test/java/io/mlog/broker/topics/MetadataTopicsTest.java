package io.mlog.broker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BrokerConfig;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ImageDelta;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.image.TopicSettings;
import io.mlog.core.replication.IsrMember;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.topics.NewTopic;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetadataTopicsTest {
    private final ArrayDeque<Runnable> previews = new ArrayDeque<>();
    private final HostedPartitions hosted = new HostedPartitions();
    private final Reconciler reconciler =
            new Reconciler(
                    new IsrMember(1, 1),
                    hosted,
                    new FullDisk(),
                    new LogReports(
                            new IsrMember(1, 1),
                            new InMemoryMetadataLog(image -> {}),
                            new ManualTimer()),
                    image -> {},
                    Runnable::run,
                    bug -> {
                        throw new AssertionError(bug);
                    });
    private final InMemoryMetadataLog log = new InMemoryMetadataLog(reconciler::published);

    @AfterEach
    void stop() {
        reconciler.close();
    }

    @Test
    void whatIsOnlyToBeCheckedIsDecidedOnAnotherThread() {
        CompletableFuture<TopicImage> checked =
                topics(previews::add).create(NewTopic.withDefaults(""), true);
        assertThat(checked).isNotDone();

        previews.remove().run();

        assertThat(refusal(checked).code()).isEqualTo(ErrorCode.INVALID_TOPIC);
        assertThat(log.image()).isSameAs(MetadataImage.EMPTY);
    }

    @Test
    void whenTooMuchIsToBeCheckedMoreIsRefused() {
        Executor full =
                task -> {
                    throw new RejectedExecutionException("full");
                };

        MlogException refused =
                refusal(topics(full).createPartitions("orders", 2, List.of(), true));

        assertThat(refused.code()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(refused.reason()).contains("retry later");
    }

    @Test
    void aBrokerThatStopsMeanwhileTellsWhatItsChangeCameTo() {
        takeIntoService(1);
        reconciler.close();
        MetadataTopics topics = topics(Runnable::run);

        TopicImage created = topics.create(NewTopic.withDefaults("orders"), false).join();

        assertThat(created).isEqualTo(log.image().topic("orders").orElseThrow());
        assertThat(refusal(topics.create(NewTopic.withDefaults("orders"), false)).code())
                .isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    @Test
    void aTopicThatNobodyCanUseIsNotAnnouncedAsWellAndTheReasonIsTold() {
        takeIntoService(1);

        MlogException refused =
                refusal(topics(Runnable::run).create(NewTopic.withDefaults("orders"), false));

        assertThat(refused.code()).isEqualTo(ErrorCode.STORAGE_ERROR);
        assertThat(refused.reason())
                .contains("topic 'orders' exists", "orders-0 cannot be used yet", "no space left");
    }

    @Test
    void aTopicWhoseLogsTakeTooLongIsReportedAsCreated() {
        takeIntoService(1);
        MetadataTopics topics =
                topics(
                        Runnable::run,
                        (_, _) -> CompletableFuture.failedFuture(new TimeoutException()));

        TopicImage created = topics.create(NewTopic.withDefaults("orders"), false).join();

        assertThat(log.image().topic("orders")).contains(created);
    }

    @Test
    void aTopicThatOthersCanLeadIsAnnouncedThoughThisDiskIsFull() {
        takeIntoService(1);
        takeIntoService(2);

        TopicImage created =
                topics(Runnable::run).create(NewTopic.withDefaults("orders"), false).join();

        assertThat(created.partitions().getFirst().replicas()).hasSize(2);
    }

    private void takeIntoService(int id) {
        takeIntoService(id, "0.1");
    }

    private void takeIntoService(int id, String version) {
        HostPort address = new HostPort("127.0.0.1", 9094 + id);
        log.submit(new MetadataCommand.CreateCluster("c"));
        log.submit(
                new MetadataCommand.RegisterBroker(
                        "node-" + id, "dir-" + id, 1, null, address, address, null, version));
        log.submit(new MetadataCommand.UnfenceBroker(id, 1, List.of()));
    }

    private MetadataTopics topics(Executor executor) {
        return topics(executor, reconciler::actedOn);
    }

    private MetadataTopics topics(Executor executor, MetadataTopics.Reconciled reconciled) {
        return new MetadataTopics(
                log,
                reconciled,
                hosted,
                () -> new MetadataTopics.Defaults(true, 1),
                new TieringRules(BrokerConfig.ofFlags()::settings, Map::of),
                () -> new TopicId(1, 1),
                executor,
                MetadataTopics.Others.NONE);
    }

    private static MlogException refusal(CompletableFuture<?> result) {
        try {
            throw new AssertionError("a result where a refusal is due: " + result.join());
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof MlogException refusal) {
                return refusal;
            }
            throw failure;
        }
    }

    /** A disk on which there is no room for any log. */
    private static final class FullDisk implements PartitionStore {
        @Override
        public Map<String, String> topicDefaults() {
            return Map.of();
        }

        @Override
        public TopicSettings settings(TopicImage topic) {
            return TopicSettings.of(topic, Map.of());
        }

        @Override
        public List<Opened> open(List<ImageDelta.Replica> replicas) {
            return Collections.nCopies(
                    replicas.size(),
                    () -> {
                        throw new IOException("no space left");
                    });
        }

        @Override
        public void update(Partition partition, TopicSettings settings) {
            throw new AssertionError("updates " + partition.name());
        }

        @Override
        public void delete(Partition partition, boolean reassigned) {
            throw new AssertionError("deletes " + partition.name());
        }

        @Override
        public List<TopicIdPartition> recover(MetadataImage image) {
            return List.of();
        }
    }
}
