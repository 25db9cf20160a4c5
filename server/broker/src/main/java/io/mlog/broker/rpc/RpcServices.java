package io.mlog.broker.rpc;

import io.mlog.services.BrokerService;
import io.mlog.services.ConfigService;
import io.mlog.services.GroupService;
import io.mlog.services.PlacementService;
import io.mlog.services.RecordService;
import io.mlog.services.SecurityService;
import io.mlog.services.TopicService;
import io.mlog.services.TransactionService;

/** The broker's services that the JSON RPC uses. */
public record RpcServices(
        RecordService records,
        TopicService topics,
        PlacementService placement,
        GroupService groups,
        TransactionService transactions,
        RemoteOffsets remoteOffsets,
        BrokerService broker,
        ConfigService configs,
        SecurityService security) {}
