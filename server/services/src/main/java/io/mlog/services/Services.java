package io.mlog.services;

import java.util.function.Supplier;

/**
 * Everything that a running broker offers to its protocol handlers.
 *
 * @param shares starts share groups on its first call, which takes a moment
 */
public record Services(
        RecordService records,
        ReplicaService replicas,
        TopicService topics,
        PlacementService placement,
        BalanceService balance,
        GroupService groups,
        RemoteOffsets remoteOffsets,
        TransactionService transactions,
        BrokerService broker,
        ConfigService configs,
        SecurityService security,
        SchemaService schemas,
        HistoryService history,
        RestoreService restore,
        Supplier<ShareService> shares,
        Workers workers,
        KeptFiles keptFiles) {}
