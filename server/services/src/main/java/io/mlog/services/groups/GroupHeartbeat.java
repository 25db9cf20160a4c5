package io.mlog.services.groups;

import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * A heartbeat of a group member, which also joins (member epoch 0) and leaves (-1), as KIP-848's
 * ConsumerGroupHeartbeat does.
 *
 * @param memberId chosen by the member, the same as long as it lives
 * @param memberEpoch the epoch from its last answer; 0 to join, -1 to leave
 * @param rebalanceTimeoutMs how long the member may take to give up partitions; -1 when unchanged
 * @param topics its subscribed topics; empty when unchanged
 * @param owned the partitions that it reads at present; empty when unchanged
 */
public record GroupHeartbeat(
        String group,
        String memberId,
        int memberEpoch,
        int rebalanceTimeoutMs,
        Optional<List<String>> topics,
        Optional<List<TopicPartition>> owned,
        GroupCaller caller) {}
