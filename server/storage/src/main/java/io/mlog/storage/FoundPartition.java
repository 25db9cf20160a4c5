package io.mlog.storage;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.PartitionName;
import java.nio.file.Path;

/** A partition that has a directory. */
public record FoundPartition(TopicPartition topicPartition, TopicId topicId, Path directory) {
    PartitionName name() {
        return new PartitionName(topicPartition, topicId);
    }

    /** Whether the directory has the partition's name; somebody may have renamed it. */
    public boolean isInPlace() {
        return DirectoryNames.matches(directory, name());
    }
}
