package io.mlog.features;

import io.mlog.config.BrokerConfig;
import io.mlog.config.LiveConfig;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.replication.IsrMember;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.clock.ClusterClock;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.flush.FlushMeter;
import io.mlog.partitions.flush.Flusher;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.ScheduledTimer;
import io.mlog.services.runtime.Workers;
import io.mlog.services.security.Callers;
import io.mlog.services.topics.TopicService;
import io.mlog.storage.DataDirectory;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The parts of a broker that any feature may use. The broker owns and closes them.
 *
 * @param self this incarnation of the broker
 * @param topics may create internal topics; its changes complete only once the logs are open
 * @param clientTopics the same with the restrictions that apply to clients
 * @param scans for short reads from the disk; rejects tasks when it is full
 * @param timer shared by all features; its tasks must not block
 * @param clock dates what expires by age, and limits the time for such deletions
 * @param client sends requests to other brokers
 * @param fatal called with an error after which the broker cannot continue
 */
public record FeatureContext(
        LiveConfig live,
        IsrMember self,
        MetadataLog log,
        MetadataQuorum quorum,
        DataDirectory directory,
        HostedPartitions hosted,
        FencingRecordService records,
        TopicService topics,
        TopicService clientTopics,
        Callers callers,
        Executor scans,
        Flusher flusher,
        FlushMeter flushes,
        ScheduledTimer timer,
        ClusterClock clock,
        Workers workers,
        MemoryBudget memory,
        BrokerClient client,
        Consumer<Throwable> fatal) {
    /** The current settings. Use {@link #live} to follow their changes. */
    public BrokerConfig config() {
        return live.now();
    }
}
