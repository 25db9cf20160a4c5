package io.mlog.services;

import io.mlog.services.cluster.BalanceService;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.cluster.HistoryService;
import io.mlog.services.cluster.PlacementService;
import io.mlog.services.groups.GroupService;
import io.mlog.services.records.RecordService;
import io.mlog.services.remote.RemoteOffsets;
import io.mlog.services.remote.RestoreService;
import io.mlog.services.replication.ReplicaService;
import io.mlog.services.runtime.Workers;
import io.mlog.services.schemas.SchemaService;
import io.mlog.services.security.SecurityService;
import io.mlog.services.shares.ShareService;
import io.mlog.services.topics.ConfigService;
import io.mlog.services.topics.KeptData;
import io.mlog.services.topics.TopicService;
import io.mlog.services.transactions.TransactionService;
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
        KeptData keptData) {}
