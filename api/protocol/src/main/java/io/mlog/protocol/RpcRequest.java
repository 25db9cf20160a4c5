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
                AlterAcls.Request,
                AlterConfigs.Request,
                AlterQuota.Request,
                AlterTopic.Request,
                AlterUser.Request,
                Authenticate.Request,
                AwaitMetadata.Request,
                CommitOffset.Request,
                CreateTopic.Request,
                DeleteGroup.Request,
                DeleteRecords.Request,
                DeleteTopic.Request,
                DescribeCluster.Request,
                DescribeConfigs.Request,
                DescribeGroup.Request,
                DescribeLag.Request,
                DescribeLoad.Request,
                DescribeQuorum.Request,
                DescribeTopic.Request,
                DescribeTransaction.Request,
                DescribeVolume.Request,
                ElectLeaders.Request,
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
                ListOffsets.Request,
                ListQuotas.Request,
                ListReassignments.Request,
                ListTopics.Request,
                ListTransactions.Request,
                ListUsers.Request,
                Produce.Request,
                ProduceBatch.Request,
                ReassignPartitions.Request,
                Search.Request,
                SetOffsets.Request {
    /** The class of the response to a successful request. */
    Class<R> responseType();

    /** Maps the types on the wire to classes. */
    final class Reading {
        private Reading() {}

        static RpcRequest<?> read(String type, JsonReader in) throws IOException {
            return switch (type) {
                case "Produce" -> Produce.Request.read(in);
                case "ProduceBatch" -> ProduceBatch.Request.read(in);
                case "Authenticate" -> Authenticate.Request.read(in);
                case "InitProducer" -> InitProducer.Request.read(in);
                case "Fetch" -> Fetch.Request.read(in);
                case "FetchBatch" -> FetchBatch.Request.read(in);
                case "CommitOffset" -> CommitOffset.Request.read(in);
                case "FetchOffset" -> FetchOffset.Request.read(in);
                case "ListOffsets" -> ListOffsets.Request.read(in);
                case "ListFindings" -> ListFindings.Request.read(in);
                case "DescribeLoad" -> DescribeLoad.Request.read(in);
                case "SetOffsets" -> SetOffsets.Request.read(in);
                case "DescribeLag" -> DescribeLag.Request.read(in);
                case "DescribeVolume" -> DescribeVolume.Request.read(in);
                case "Search" -> Search.Request.read(in);
                case "CreateTopic" -> CreateTopic.Request.read(in);
                case "AlterTopic" -> AlterTopic.Request.read(in);
                case "AlterConfigs" -> AlterConfigs.Request.read(in);
                case "DescribeConfigs" -> DescribeConfigs.Request.read(in);
                case "DeleteTopic" -> DeleteTopic.Request.read(in);
                case "ListTopics" -> ListTopics.Request.read(in);
                case "DescribeTopic" -> DescribeTopic.Request.read(in);
                case "FindTopicLeader" -> FindTopicLeader.Request.read(in);
                case "FindRaftLeader" -> FindRaftLeader.Request.read(in);
                case "AwaitMetadata" -> AwaitMetadata.Request.read(in);
                case "DescribeCluster" -> DescribeCluster.Request.read(in);
                case "DescribeQuorum" -> DescribeQuorum.Request.read(in);
                case "ReassignPartitions" -> ReassignPartitions.Request.read(in);
                case "ListReassignments" -> ListReassignments.Request.read(in);
                case "ElectLeaders" -> ElectLeaders.Request.read(in);
                case "GroupHeartbeat" -> GroupHeartbeat.Request.read(in);
                case "ListGroups" -> ListGroups.Request.read(in);
                case "DescribeGroup" -> DescribeGroup.Request.read(in);
                case "DeleteRecords" -> DeleteRecords.Request.read(in);
                case "DeleteGroup" -> DeleteGroup.Request.read(in);
                case "ListTransactions" -> ListTransactions.Request.read(in);
                case "DescribeTransaction" -> DescribeTransaction.Request.read(in);
                case "AbortTransaction" -> AbortTransaction.Request.read(in);
                case "AbortInPartition" -> AbortInPartition.Request.read(in);
                case "ListUsers" -> ListUsers.Request.read(in);
                case "AlterUser" -> AlterUser.Request.read(in);
                case "ListAcls" -> ListAcls.Request.read(in);
                case "AlterAcls" -> AlterAcls.Request.read(in);
                case "ListQuotas" -> ListQuotas.Request.read(in);
                case "AlterQuota" -> AlterQuota.Request.read(in);
                case "LeaveCluster" -> LeaveCluster.Request.read(in);
                default ->
                        throw new MlogException(
                                ErrorCode.UNKNOWN_TYPE,
                                "unknown request type '"
                                        + type
                                        + "': see docs/reference/json-rpc.md for the valid types");
            };
        }
    }
}
