package io.mlog.partitions;

import io.mlog.core.replication.IsrProposal;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;

/** Takes the ISR proposals of leaders and sends them to the metadata log. */
public interface IsrProposals {
    /**
     * Sends a proposal; a newer one for the same partition replaces one that was not sent yet. A
     * proposal may be lost. Only a newer image shows its result. Any thread, no lock held; does not
     * block.
     */
    void propose(TopicPartition partition, TopicId topicId, IsrProposal proposal);
}
