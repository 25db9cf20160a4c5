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
                AlterAcls.Response,
                AlterConfigs.Response,
                AlterQuota.Response,
                AlterTopic.Response,
                AlterUser.Response,
                Authenticate.Response,
                AwaitMetadata.Response,
                CommitOffset.Response,
                CreateTopic.Response,
                DeleteGroup.Response,
                DeleteRecords.Response,
                DeleteTopic.Response,
                DescribeCluster.Response,
                DescribeConfigs.Response,
                DescribeGroup.Response,
                DescribeLag.Response,
                DescribeLoad.Response,
                DescribeQuorum.Response,
                DescribeTopic.Response,
                DescribeTransaction.Response,
                DescribeVolume.Response,
                ElectLeaders.Response,
                ErrorResponse,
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
                ListOffsets.Response,
                ListQuotas.Response,
                ListReassignments.Response,
                ListTopics.Response,
                ListTransactions.Response,
                ListUsers.Response,
                Produce.Response,
                ProduceBatch.Response,
                ReassignPartitions.Response,
                Search.Response,
                SetOffsets.Response {
    /** Maps the types on the wire to classes. */
    final class Reading {
        private Reading() {}

        static RpcResponse read(String type, JsonReader in) throws IOException {
            return switch (type) {
                case "ProduceResponse" -> Produce.Response.read(in);
                case "ProduceBatchResponse" -> ProduceBatch.Response.read(in);
                case "AuthenticateResponse" -> Authenticate.Response.read(in);
                case "InitProducerResponse" -> InitProducer.Response.read(in);
                case "FetchResponse" -> Fetch.Response.read(in);
                case "FetchBatchResponse" -> FetchBatch.Response.read(in);
                case "CommitOffsetResponse" -> CommitOffset.Response.read(in);
                case "FetchOffsetResponse" -> FetchOffset.Response.read(in);
                case "ListOffsetsResponse" -> ListOffsets.Response.read(in);
                case "ListFindingsResponse" -> ListFindings.Response.read(in);
                case "DescribeLoadResponse" -> DescribeLoad.Response.read(in);
                case "SetOffsetsResponse" -> SetOffsets.Response.read(in);
                case "DescribeLagResponse" -> DescribeLag.Response.read(in);
                case "DescribeVolumeResponse" -> DescribeVolume.Response.read(in);
                case "SearchResponse" -> Search.Response.read(in);
                case "CreateTopicResponse" -> CreateTopic.Response.read(in);
                case "AlterTopicResponse" -> AlterTopic.Response.read(in);
                case "AlterConfigsResponse" -> AlterConfigs.Response.read(in);
                case "DescribeConfigsResponse" -> DescribeConfigs.Response.read(in);
                case "DeleteTopicResponse" -> DeleteTopic.Response.read(in);
                case "ListTopicsResponse" -> ListTopics.Response.read(in);
                case "DescribeTopicResponse" -> DescribeTopic.Response.read(in);
                case "FindTopicLeaderResponse" -> FindTopicLeader.Response.read(in);
                case "FindRaftLeaderResponse" -> FindRaftLeader.Response.read(in);
                case "AwaitMetadataResponse" -> AwaitMetadata.Response.read(in);
                case "DescribeClusterResponse" -> DescribeCluster.Response.read(in);
                case "DescribeQuorumResponse" -> DescribeQuorum.Response.read(in);
                case "ReassignPartitionsResponse" -> ReassignPartitions.Response.read(in);
                case "ListReassignmentsResponse" -> ListReassignments.Response.read(in);
                case "ElectLeadersResponse" -> ElectLeaders.Response.read(in);
                case "GroupHeartbeatResponse" -> GroupHeartbeat.Response.read(in);
                case "ListGroupsResponse" -> ListGroups.Response.read(in);
                case "DescribeGroupResponse" -> DescribeGroup.Response.read(in);
                case "DeleteRecordsResponse" -> DeleteRecords.Response.read(in);
                case "DeleteGroupResponse" -> DeleteGroup.Response.read(in);
                case "ListTransactionsResponse" -> ListTransactions.Response.read(in);
                case "DescribeTransactionResponse" -> DescribeTransaction.Response.read(in);
                case "AbortTransactionResponse" -> AbortTransaction.Response.read(in);
                case "AbortInPartitionResponse" -> AbortInPartition.Response.read(in);
                case "ListUsersResponse" -> ListUsers.Response.read(in);
                case "AlterUserResponse" -> AlterUser.Response.read(in);
                case "ListAclsResponse" -> ListAcls.Response.read(in);
                case "AlterAclsResponse" -> AlterAcls.Response.read(in);
                case "ListQuotasResponse" -> ListQuotas.Response.read(in);
                case "AlterQuotaResponse" -> AlterQuota.Response.read(in);
                case "LeaveClusterResponse" -> LeaveCluster.Response.read(in);
                case "Error" -> ErrorResponse.read(in);
                default ->
                        throw new MlogException(
                                ErrorCode.UNKNOWN_TYPE, "response type '" + type + "' is unknown");
            };
        }
    }
}
