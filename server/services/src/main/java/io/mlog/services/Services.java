package io.mlog.services;


/** The broker's services that the JSON RPC uses. */
public record Services(
        RecordService records,
        TopicService topics,
        PlacementService placement,
        GroupService groups,
        TransactionService transactions,
        RemoteOffsets remoteOffsets,
        BrokerService broker,
        ConfigService configs,
        SecurityService security) {}
