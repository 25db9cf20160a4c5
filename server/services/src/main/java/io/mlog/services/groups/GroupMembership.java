package io.mlog.services.groups;

import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a heartbeat.
 *
 * @param memberEpoch to be sent with the next heartbeat and with commits
 * @param heartbeatIntervalMs time until the next heartbeat is due
 * @param assignment partitions that the member may read from now on; empty when unchanged
 */
public record GroupMembership(
        String memberId,
        int memberEpoch,
        int heartbeatIntervalMs,
        Optional<List<TopicPartition>> assignment) {}
