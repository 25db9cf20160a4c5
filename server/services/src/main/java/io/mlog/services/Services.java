package io.mlog.services;

/** Everything that a running broker offers to its protocol handlers. */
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
        SchemaService schemas) {}
