package io.mlog.protocol;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.io.IOException;

/**
 * A response of the JSON RPC. It carries the {@code id} of its request, because responses can
 * arrive out of order.
 */
public sealed interface RpcResponse extends Message
        permits AbortInPartition.Response,
                AbortTransaction.Response,
                AdoptStore.Response,
                VerifyLink.Response,
                AlterAcls.Response,
                ForwardSchemaChange.Response,
                ForwardGroups.Response,
                ExplainAccess.Response,
                DescribeSignIn.Response,
                DescribeCaller.Response,
                AlterRoles.Response,
                ListRoles.Response,
                AlterConfigs.Response,
                AlterQuota.Response,
                AlterLink.Response,
                CreateLink.Response,
                DeleteLink.Response,
                RecopyLink.Response,
                AlterResources.Response,
                AlterTopic.Response,
                AlterUser.Response,
                Authenticate.Response,
                AwaitMetadata.Response,
                AwaitRecords.Response,
                CallSchemaRegistry.Response,
                CancelLeave.Response,
                CommitOffset.Response,
                CountServed.Response,
                DescribeLinkedPartitions.Response,
                BackUpCluster.Response,
                DescribeBackup.Response,
                SwitchLink.Response,
                AcceptMissingOffsets.Response,
                FenceTopics.Response,
                UnfenceTopics.Response,
                ReverseLink.Response,
                SyncUploads.Response,
                ScrubReplicas.Response,
                AcceptCorruption.Response,
                ReadReplica.Response,
                CreateTopic.Response,
                DecodeRecords.Response,
                DeleteGroup.Response,
                DeleteOffsets.Response,
                DeleteRecords.Response,
                DeleteTopic.Response,
                DiscardDeletedTopics.Response,
                ListDeletedTopics.Response,
                UndeleteTopic.Response,
                ChangeKeptFiles.Response,
                SurveyKeptFiles.Response,
                ReadKeptFiles.Response,
                DescribeBalance.Response,
                DescribeClock.Response,
                DescribeCluster.Response,
                DescribeConfigs.Response,
                DescribeDeliveries.Response,
                DescribeDiagnostics.Response,
                DescribeDisk.Response,
                DescribeLinks.Response,
                DescribeHistory.Response,
                DescribeSecurity.Response,
                Diagnose.Response,
                ListClients.Response,
                CheckAccess.Response,
                DescribeShareOffsets.Response,
                DescribeGroup.Response,
                DescribeLag.Response,
                DescribeLoad.Response,
                DescribeQuorum.Response,
                DescribeTopic.Response,
                DescribeTransaction.Response,
                DescribeVolume.Response,
                ElectLeaders.Response,
                ErrorResponse,
                EncodeValues.Response,
                Fetch.Response,
                FetchBatch.Response,
                FetchOffset.Response,
                FindRaftLeader.Response,
                FindTopicLeader.Response,
                GroupHeartbeat.Response,
                InitProducer.Response,
                LeaveCluster.Response,
                ListAcls.Response,
                ListFindings.Response,
                ListGroups.Response,
                ListGroupLags.Response,
                ListOffsets.Response,
                ListQuotas.Response,
                ListReassignments.Response,
                ListResources.Response,
                PreviewChanges.Response,
                ListTopics.Response,
                ListTransactions.Response,
                ListUsers.Response,
                Produce.Response,
                ProduceBatch.Response,
                ReassignPartitions.Response,
                ReleaseClaim.Response,
                AcceptLoss.Response,
                RestoreCluster.Response,
                Search.Response,
                SetOffsets.Response,
                ShareAcknowledge.Response,
                ShareFetch.Response,
                ShareGroupHeartbeat.Response,
                ReportSlowDisk.Response,
                StartBalance.Response {
    /** The {@code type} field, such as {@code ProduceResponse}. */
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

        static RpcResponse read(String type, JsonReader in) throws IOException {
            RpcResponse response =
                    type.equals("Error")
                            ? ErrorResponse.read(in)
                            : MessageTable.readResponse(type, in);
            if (response == null) {
                throw new MlogException(
                        ErrorCode.UNKNOWN_TYPE, "response type '" + type + "' is unknown");
            }
            return response;
        }
    }
}
