package io.mlog.groups.embed;

import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;

/**
 * Lets a broker start its group coordinator without starting share groups.
 *
 * @param reason see {@link #unavailable}
 * @param started starts share groups on its first call
 */
public record DeferredShareStorage(
        Supplier<Optional<String>> reason, Supplier<? extends ShareStorage> started)
        implements ShareStorage {

    @Override
    public Optional<String> unavailable() {
        return reason.get();
    }

    @Override
    public Persister persister() {
        return started.get().persister();
    }

    @Override
    public PartitionMetadataClient endOffsets() {
        return started.get().endOffsets();
    }

    @Override
    public List<OffsetGap> gaps(TopicPartition partition) {
        return started.get().gaps(partition);
    }
}
