package io.mlog.rpc;

import static io.mlog.model.Operation.ALTER;
import static io.mlog.model.Operation.ALTER_CONFIGS;
import static io.mlog.model.Operation.CLUSTER_ACTION;
import static io.mlog.model.Operation.CREATE;
import static io.mlog.model.Operation.DELETE;
import static io.mlog.model.Operation.DESCRIBE;
import static io.mlog.model.Operation.DESCRIBE_CONFIGS;
import static io.mlog.model.Operation.READ;
import static io.mlog.model.Operation.WRITE;
import static io.mlog.model.ResourceType.GROUP;
import static io.mlog.model.ResourceType.TOPIC;
import static io.mlog.model.ResourceType.TRANSACTIONAL_ID;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AbortInPartition;
import io.mlog.protocol.AbortTransaction;
import io.mlog.protocol.AcceptCorruption;
import io.mlog.protocol.AcceptLoss;
import io.mlog.protocol.AcceptMissingOffsets;
import io.mlog.protocol.AdoptStore;
import io.mlog.protocol.AlterAcls;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.AlterLink;
import io.mlog.protocol.AlterQuota;
import io.mlog.protocol.AlterResources;
import io.mlog.protocol.AlterRoles;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.AlterUser;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.AwaitMetadata;
import io.mlog.protocol.AwaitRecords;
import io.mlog.protocol.BackUpCluster;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.CancelLeave;
import io.mlog.protocol.ChangeKeptFiles;
import io.mlog.protocol.CheckAccess;
import io.mlog.protocol.CommitOffset;
import io.mlog.protocol.CountServed;
import io.mlog.protocol.CreateLink;
import io.mlog.protocol.CreateTopic;
import io.mlog.protocol.DecodeRecords;
import io.mlog.protocol.DeleteGroup;
import io.mlog.protocol.DeleteLink;
import io.mlog.protocol.DeleteOffsets;
import io.mlog.protocol.DeleteRecords;
import io.mlog.protocol.DeleteTopic;
import io.mlog.protocol.DescribeBackup;
import io.mlog.protocol.DescribeBalance;
import io.mlog.protocol.DescribeCaller;
import io.mlog.protocol.DescribeClock;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.DescribeDeliveries;
import io.mlog.protocol.DescribeDiagnostics;
import io.mlog.protocol.DescribeDisk;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.DescribeHistory;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.DescribeLinkedPartitions;
import io.mlog.protocol.DescribeLinks;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.DescribeQuorum;
import io.mlog.protocol.DescribeSecurity;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.DescribeSignIn;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.DescribeTransaction;
import io.mlog.protocol.DescribeVolume;
import io.mlog.protocol.Diagnose;
import io.mlog.protocol.DiscardDeletedTopics;
import io.mlog.protocol.ElectLeaders;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.ExplainAccess;
import io.mlog.protocol.FenceTopics;
import io.mlog.protocol.Fetch;
import io.mlog.protocol.FetchBatch;
import io.mlog.protocol.FetchOffset;
import io.mlog.protocol.FindRaftLeader;
import io.mlog.protocol.FindTopicLeader;
import io.mlog.protocol.ForwardGroups;
import io.mlog.protocol.ForwardSchemaChange;
import io.mlog.protocol.GroupHeartbeat;
import io.mlog.protocol.InitProducer;
import io.mlog.protocol.LeaveCluster;
import io.mlog.protocol.ListAcls;
import io.mlog.protocol.ListClients;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.ListFindings;
import io.mlog.protocol.ListGroupLags;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.ListQuotas;
import io.mlog.protocol.ListReassignments;
import io.mlog.protocol.ListResources;
import io.mlog.protocol.ListRoles;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.ListTransactions;
import io.mlog.protocol.ListUsers;
import io.mlog.protocol.PreviewChanges;
import io.mlog.protocol.Produce;
import io.mlog.protocol.ProduceBatch;
import io.mlog.protocol.ReadKeptFiles;
import io.mlog.protocol.ReadReplica;
import io.mlog.protocol.ReassignPartitions;
import io.mlog.protocol.RecopyLink;
import io.mlog.protocol.ReleaseClaim;
import io.mlog.protocol.ReportSlowDisk;
import io.mlog.protocol.RestoreCluster;
import io.mlog.protocol.ReverseLink;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.ScrubReplicas;
import io.mlog.protocol.Search;
import io.mlog.protocol.SetOffsets;
import io.mlog.protocol.ShareAcknowledge;
import io.mlog.protocol.ShareFetch;
import io.mlog.protocol.ShareGroupHeartbeat;
import io.mlog.protocol.StartBalance;
import io.mlog.protocol.SurveyKeptFiles;
import io.mlog.protocol.SwitchLink;
import io.mlog.protocol.SyncUploads;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.protocol.UnfenceTopics;
import io.mlog.protocol.VerifyLink;
import io.mlog.services.security.Caller;
import io.mlog.services.security.Login;
import io.mlog.services.topics.ConfigService;
import java.util.List;
import java.util.Optional;

/**
 * What each JSON request needs before its handler sees it: the same as the Kafka request that does
 * the same. The switch has no default, so a new message does not compile without its line.
 */
final class RpcAccess {
    private RpcAccess() {}

    /** Throws the {@link MlogException} that the client gets instead of an answer. */
    static void require(RpcRequest<?> request, Login login) {
        Optional<String> notServed =
                request instanceof Authenticate.Request || request instanceof DescribeSignIn.Request
                        ? Optional.empty()
                        : login.refusal(request.type());
        if (notServed.isPresent()) {
            throw new MlogException(ErrorCode.SASL_AUTHENTICATION_FAILED, notServed.get());
        }
        require(request, login.caller());
    }

    private static void require(RpcRequest<?> request, Caller caller) {
        switch (request) {
            case Produce.Request r -> caller.require(WRITE, TOPIC, r.topic());
            case ProduceBatch.Request r -> caller.require(WRITE, TOPIC, r.topic());
            case FetchBatch.Request r -> caller.require(READ, TOPIC, r.topic());
            case AwaitRecords.Request r ->
                    r.partitions().forEach(each -> caller.require(READ, TOPIC, each.topic()));
            case Search.Request r -> caller.require(READ, TOPIC, r.topic());
            case DecodeRecords.Request r -> caller.require(READ, TOPIC, r.topic());
            case EncodeValues.Request r -> caller.require(WRITE, TOPIC, r.topic());
            case DescribeVolume.Request r -> caller.require(DESCRIBE, TOPIC, r.topic());
            case SetOffsets.Request r -> {
                caller.require(READ, GROUP, r.group());
                r.offsets().forEach(each -> caller.require(READ, TOPIC, each.topic()));
            }
            case ListFindings.Request r -> {
                r.topic().ifPresent(topic -> caller.require(DESCRIBE, TOPIC, topic));
                if (r.stop()) {
                    caller.requireCluster(DESCRIBE);
                }
            }
            case Diagnose.Request r ->
                    r.topic().ifPresent(topic -> caller.require(DESCRIBE, TOPIC, topic));
            case Fetch.Request r -> {
                caller.require(READ, TOPIC, r.topic());
                if (r.offset().isEmpty()) {
                    r.consumerId().ifPresent(group -> caller.require(DESCRIBE, GROUP, group));
                }
            }
            case InitProducer.Request _ -> caller.requireProducer();
            case ListOffsets.Request r -> caller.require(DESCRIBE, TOPIC, r.topic());
            case FindTopicLeader.Request r -> caller.require(DESCRIBE, TOPIC, r.topic());
            case DescribeTopic.Request r -> caller.require(DESCRIBE, TOPIC, r.topic());
            case CreateTopic.Request r -> caller.requireClusterOrTopic(CREATE, r.topic());
            case DeleteTopic.Request r -> caller.requireClusterOrTopic(DELETE, r.topic());
            // The service checks CREATE on a name that it chooses.
            case UndeleteTopic.Request r -> {
                caller.require(READ, TOPIC, r.topic());
                r.newName().ifPresent(name -> caller.requireClusterOrTopic(CREATE, name));
            }
            case DiscardDeletedTopics.Request r ->
                    r.entries().forEach(each -> caller.requireClusterOrTopic(DELETE, each.topic()));
            case DeleteRecords.Request r -> caller.require(DELETE, TOPIC, r.topic());
            case AlterTopic.Request r -> {
                r.partitions().ifPresent(_ -> caller.require(ALTER, TOPIC, r.topic()));
                if (!r.configs().isEmpty()) {
                    caller.require(ALTER_CONFIGS, TOPIC, r.topic());
                }
            }
            case CommitOffset.Request r -> {
                caller.require(READ, GROUP, r.consumerId());
                caller.require(READ, TOPIC, r.topic());
            }
            case FetchOffset.Request r -> {
                caller.require(DESCRIBE, GROUP, r.consumerId());
                caller.require(DESCRIBE, TOPIC, r.topic());
            }
            case GroupHeartbeat.Request r -> {
                caller.require(READ, GROUP, r.group());
                r.topics()
                        .orElse(List.of())
                        .forEach(topic -> caller.require(DESCRIBE, TOPIC, topic));
            }
            case ShareGroupHeartbeat.Request r -> {
                caller.require(READ, GROUP, r.group());
                r.topics()
                        .orElse(List.of())
                        .forEach(topic -> caller.require(DESCRIBE, TOPIC, topic));
            }
            case ShareFetch.Request r -> {
                caller.require(READ, GROUP, r.group());
                r.partitions().forEach(each -> caller.require(READ, TOPIC, each.topic()));
            }
            case ShareAcknowledge.Request r -> {
                caller.require(READ, GROUP, r.group());
                r.partitions().forEach(each -> caller.require(READ, TOPIC, each.topic()));
            }
            case DescribeGroup.Request r -> caller.require(DESCRIBE, GROUP, r.group());
            case DescribeShareOffsets.Request r -> caller.require(DESCRIBE, GROUP, r.group());
            case DescribeDeliveries.Request r -> {
                caller.require(DESCRIBE, GROUP, r.group());
                r.partitions().forEach(each -> caller.require(DESCRIBE, TOPIC, each.topic()));
            }
            case AcceptLoss.Request r -> caller.require(DELETE, GROUP, r.group());
            case DeleteOffsets.Request r -> {
                caller.require(DELETE, GROUP, r.group());
                caller.require(READ, TOPIC, r.topic());
            }
            case DeleteGroup.Request r -> caller.require(DELETE, GROUP, r.group());
            case DescribeTransaction.Request r ->
                    caller.require(DESCRIBE, TRANSACTIONAL_ID, r.transactionalId());
            case AbortTransaction.Request r ->
                    caller.require(WRITE, TRANSACTIONAL_ID, r.transactionalId());
            case DescribeConfigs.Request r ->
                    ConfigService.require(caller, DESCRIBE_CONFIGS, owner(r.group()));
            case AlterConfigs.Request r ->
                    ConfigService.require(caller, ALTER_CONFIGS, owner(r.group()));
            case ExplainAccess.Request r ->
                    r.principal().ifPresent(_ -> caller.requireCluster(DESCRIBE));
            case ListUsers.Request _,
                    ListRoles.Request _,
                    ListAcls.Request _,
                    CheckAccess.Request _,
                    ListClients.Request _,
                    DescribeSecurity.Request _ ->
                    caller.requireCluster(DESCRIBE);
            case AlterUser.Request _, AlterRoles.Request _, AlterAcls.Request _ ->
                    caller.requireCluster(ALTER);
            // The log names every topic, group and user, and contains the audit lines.
            case DescribeDiagnostics.Request _ -> caller.requireCluster(ALTER);
            case ReadReplica.Request _,
                    SurveyKeptFiles.Request _,
                    ReadKeptFiles.Request _,
                    ChangeKeptFiles.Request _ ->
                    caller.requireCluster(CLUSTER_ACTION);
            case ListQuotas.Request _ -> caller.requireCluster(DESCRIBE_CONFIGS);
            case AlterQuota.Request _ -> caller.requireCluster(ALTER_CONFIGS);
            case DescribeQuorum.Request _,
                    AwaitMetadata.Request _,
                    DescribeLinkedPartitions.Request _,
                    DescribeBalance.Request _,
                    CountServed.Request _,
                    DescribeBackup.Request _,
                    DescribeLinks.Request _,
                    DescribeDisk.Request _ ->
                    caller.requireCluster(DESCRIBE);
            case ListReassignments.Request r ->
                    r.topic()
                            .filter(_ -> !caller.isGrantedOnCluster(DESCRIBE))
                            .ifPresentOrElse(
                                    topic -> caller.require(DESCRIBE, TOPIC, topic),
                                    () -> caller.requireCluster(DESCRIBE));
            case RestoreCluster.Request _ ->
                    caller.requireAccessAdmin("restore a backup, which contains users and ACLs");
            case CreateLink.Request _ -> requireLinkSource(caller, true);
            case ReverseLink.Request r ->
                    requireLinkSource(caller, r.connection().isPresent() || !r.topics().isEmpty());
            case AlterLink.Request r ->
                    requireLinkSource(
                            caller,
                            !r.from().isEmpty()
                                    || !r.properties().isEmpty()
                                    || !r.topics().isEmpty()
                                    || !r.exclude().isEmpty());
            case AbortInPartition.Request _,
                    DeleteLink.Request _,
                    RecopyLink.Request _,
                    AdoptStore.Request _,
                    VerifyLink.Request _,
                    ElectLeaders.Request _,
                    LeaveCluster.Request _,
                    CancelLeave.Request _,
                    BackUpCluster.Request _,
                    SwitchLink.Request _,
                    AcceptMissingOffsets.Request _,
                    FenceTopics.Request _,
                    UnfenceTopics.Request _,
                    SyncUploads.Request _,
                    AcceptCorruption.Request _,
                    ScrubReplicas.Request _,
                    StartBalance.Request _,
                    ReleaseClaim.Request _,
                    ReportSlowDisk.Request _,
                    ReassignPartitions.Request _ ->
                    caller.requireCluster(ALTER);
            // Their handlers leave out what the caller may not see.
            case ListTopics.Request _,
                    ListDeletedTopics.Request _,
                    ListResources.Request _,
                    PreviewChanges.Request _,
                    DescribeLoad.Request _,
                    DescribeHistory.Request _,
                    DescribeLag.Request _,
                    ListGroups.Request _,
                    ListGroupLags.Request _,
                    ListTransactions.Request _,
                    DescribeCluster.Request _ -> {}
            // The services check each change.
            case AlterResources.Request _ -> {}
            // The registry checks each subject.
            case CallSchemaRegistry.Request _, ForwardSchemaChange.Request _ -> {}
            // The login accepts it only from a broker.
            case ForwardGroups.Request _ -> {}
            // What any client needs to begin.
            case Authenticate.Request _,
                    DescribeSignIn.Request _,
                    DescribeCaller.Request _,
                    FindRaftLeader.Request _ -> {}
            // The time is no secret, and a denial would delay the deletions of other brokers.
            case DescribeClock.Request _ -> {}
        }
    }

    /** A link copies the ACLs of its source for as long as a topic follows that source. */
    private static void requireLinkSource(Caller caller, boolean choosesSource) {
        if (choosesSource) {
            caller.requireAccessAdmin(
                    "choose the source or the topics of a link, which copies ACLs");
        } else {
            caller.requireCluster(ALTER);
        }
    }

    private static ConfigOwner owner(Optional<String> group) {
        return group.map(ConfigOwner::group).orElse(ConfigOwner.ALL_BROKERS);
    }
}
