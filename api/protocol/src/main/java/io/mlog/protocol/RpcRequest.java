package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;

/**
 * A request of the JSON RPC. Every message type has a file in this package with the request and its
 * response; an {@link ErrorResponse} may be sent instead of the response.
 *
 * <p>Constructors reject out-of-range values with {@code MlogException} INVALID_REQUEST, naming the
 * field, on both the sending and the receiving side.
 *
 * @param <R> the response
 */
public sealed interface RpcRequest<R extends RpcResponse> extends Message
        permits AbortInPartition.Request,
                AbortTransaction.Request,
                AcceptMissingOffsets.Request,
                AdoptStore.Request,
                VerifyLink.Request,
                AlterAcls.Request,
                ForwardSchemaChange.Request,
                ForwardGroups.Request,
                ExplainAccess.Request,
                DescribeSignIn.Request,
                DescribeCaller.Request,
                AlterRoles.Request,
                ListRoles.Request,
                AlterConfigs.Request,
                AlterQuota.Request,
                AlterLink.Request,
                CreateLink.Request,
                DeleteLink.Request,
                RecopyLink.Request,
                AlterResources.Request,
                AlterTopic.Request,
                AlterUser.Request,
                Authenticate.Request,
                AwaitMetadata.Request,
                AwaitRecords.Request,
                CallSchemaRegistry.Request,
                CancelLeave.Request,
                CommitOffset.Request,
                CountServed.Request,
                DescribeLinkedPartitions.Request,
                BackUpCluster.Request,
                DescribeBackup.Request,
                SwitchLink.Request,
                FenceTopics.Request,
                UnfenceTopics.Request,
                ReverseLink.Request,
                SyncUploads.Request,
                ScrubReplicas.Request,
                AcceptCorruption.Request,
                ReadReplica.Request,
                CreateTopic.Request,
                DecodeRecords.Request,
                DeleteGroup.Request,
                DeleteOffsets.Request,
                DeleteRecords.Request,
                DeleteTopic.Request,
                DiscardDeletedTopics.Request,
                ListDeletedTopics.Request,
                UndeleteTopic.Request,
                ChangeKeptFiles.Request,
                SurveyKeptFiles.Request,
                ReadKeptFiles.Request,
                DescribeBalance.Request,
                DescribeClock.Request,
                DescribeCluster.Request,
                DescribeConfigs.Request,
                DescribeDeliveries.Request,
                DescribeDiagnostics.Request,
                DescribeDisk.Request,
                DescribeLinks.Request,
                DescribeHistory.Request,
                DescribeSecurity.Request,
                Diagnose.Request,
                ListClients.Request,
                CheckAccess.Request,
                DescribeShareOffsets.Request,
                DescribeGroup.Request,
                DescribeLag.Request,
                DescribeLoad.Request,
                DescribeQuorum.Request,
                DescribeTopic.Request,
                DescribeTransaction.Request,
                DescribeVolume.Request,
                ElectLeaders.Request,
                EncodeValues.Request,
                Fetch.Request,
                FetchBatch.Request,
                FetchOffset.Request,
                FindRaftLeader.Request,
                FindTopicLeader.Request,
                GroupHeartbeat.Request,
                InitProducer.Request,
                LeaveCluster.Request,
                ListAcls.Request,
                ListFindings.Request,
                ListGroups.Request,
                ListGroupLags.Request,
                ListOffsets.Request,
                ListQuotas.Request,
                ListReassignments.Request,
                ListResources.Request,
                PreviewChanges.Request,
                ListTopics.Request,
                ListTransactions.Request,
                ListUsers.Request,
                Produce.Request,
                ProduceBatch.Request,
                ReassignPartitions.Request,
                ReleaseClaim.Request,
                AcceptLoss.Request,
                RestoreCluster.Request,
                Search.Request,
                SetOffsets.Request,
                ShareAcknowledge.Request,
                ShareFetch.Request,
                ShareGroupHeartbeat.Request,
                ReportSlowDisk.Request,
                StartBalance.Request {
    /** The class of the response to a successful request. */
    Class<R> responseType();

    /** The {@code type} field, such as {@code Produce}. */
    @Override
    default String type() {
        return Json.TYPES.get(getClass());
    }

    @Override
    default void writeFields(JsonWriter out) throws IOException {
        MessageTable.writeFields(out, this);
    }

    /** Maps the types on the wire to classes. */
    final class Reading {
        private Reading() {}

        static RpcRequest<?> read(String type, JsonReader in) throws IOException {
            RpcRequest<?> request = MessageTable.readRequest(type, in);
            if (request == null) {
                throw new MlogException(
                        ErrorCode.UNKNOWN_TYPE,
                        "unknown request type '"
                                + type
                                + "': see docs/reference/json-rpc.md for the valid types");
            }
            return request;
        }
    }
}
