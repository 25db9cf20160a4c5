package io.mlog.groups.embed;

import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;

/**
 * Lets a broker start its group coordinator without starting share groups.
 *
 * @param started starts share groups on its first call
 */
public record DeferredShareStorage(Supplier<? extends ShareStorage> started, Admission admission)
        implements ShareStorage {
    /** See {@link ShareStorage#denialOfNewTopic}. */
    public interface Admission {
        Optional<String> denial(Caller caller, String group, String topic);
    }

    @Override
    public Optional<String> denialOfNewTopic(Caller caller, String group, String topic) {
        return admission.denial(caller, group, topic);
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
