package io.mlog.groups.api;

import io.mlog.groups.api.HashedByIdentity.DeletedGroup;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.services.groups.GroupApi;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupRequest;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;

/** A parsed request, with the response formats of its version. */
public record ParsedRequest(AbstractRequest message, short version, GroupCaller caller) {
    /**
     * A group's record must fit into one batch of the offsets topic, whose limit is smaller. The
     * Kafka edge has the same limit and tells clients.
     */
    private static final int MAX_BODY_BYTES = 4 << 20;

    /** As for the Kafka edge an element counts as 40 bytes at least. */
    private static final int MAX_ELEMENTS = MAX_BODY_BYTES / 40;

    /**
     * Kafka keeps the protocols in a hash table that a client can make slow on purpose (decision
     * 11).
     */
    private static final int MAX_JOIN_PROTOCOLS = 100;

    /** The same is true of the topics of an AlterShareGroupOffsets request. */
    private static final int MAX_ALTERED_TOPICS = 256;

    /**
     * Reads a request.
     *
     * @throws MlogException INVALID_REQUEST when the bytes cannot be read, UNSUPPORTED_VERSION when
     *     {@link GroupApi} does not list the API or the version
     */
    public static ParsedRequest of(GroupRequest request) {
        if (!GroupApi.answers(request.apiKey(), request.version())) {
            throw new MlogException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "version "
                            + request.version()
                            + " of API "
                            + request.apiKey()
                            + " is not supported");
        }
        int sizeBytes = request.body().remaining();
        if (sizeBytes > MAX_BODY_BYTES) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the group request has "
                            + sizeBytes
                            + " bytes; the limit is "
                            + MAX_BODY_BYTES);
        }
        try {
            AbstractRequest message = parse(request.apiKey(), request.body(), request.version());
            return new ParsedRequest(message, request.version(), request.caller());
        } catch (RuntimeException e) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "malformed request of "
                            + Plural.of(sizeBytes, "byte")
                            + ", API "
                            + request.apiKey()
                            + " version "
                            + request.version()
                            + ": "
                            + e);
        }
    }

    private static AbstractRequest parse(short key, ByteBuffer body, short version) {
        Readable reader = new BodyReader(body, MAX_ELEMENTS);
        return switch (key) {
            case 8 -> OffsetCommitRequest.parse(reader, version);
            case 9 -> OffsetFetchRequest.parse(reader, version);
            case 11 -> JoinGroupRequest.parse(new BodyReader(body, MAX_JOIN_PROTOCOLS), version);
            case 12 -> HeartbeatRequest.parse(reader, version);
            case 13 -> LeaveGroupRequest.parse(reader, version);
            case 14 -> SyncGroupRequest.parse(reader, version);
            case 15 -> DescribeGroupsRequest.parse(reader, version);
            case 16 -> ListGroupsRequest.parse(reader, version);
            case 28 -> TxnOffsetCommitRequest.parse(reader, version);
            case 42 -> DeleteGroupsRequest.parse(reader, version);
            case 47 -> new OffsetDeleteRequest(OffsetDeleteReader.read(reader), version);
            case 68 -> ConsumerGroupHeartbeatRequest.parse(reader, version);
            case 69 -> ConsumerGroupDescribeRequest.parse(reader, version);
            case 76 -> ShareGroupHeartbeatRequest.parse(reader, version);
            case 77 -> ShareGroupDescribeRequest.parse(reader, version);
            case 88 -> StreamsGroupHeartbeatRequest.parse(reader, version);
            case 89 -> StreamsGroupDescribeRequest.parse(reader, version);
            case 90 -> DescribeShareGroupOffsetsRequest.parse(reader, version);
            case 91 ->
                    AlterShareGroupOffsetsRequest.parse(
                            new BodyReader(body, MAX_ELEMENTS, MAX_ALTERED_TOPICS), version);
            case 92 -> DeleteShareGroupOffsetsRequest.parse(reader, version);
            default -> throw new IllegalStateException("API " + key + " has no reader");
        };
    }

    /** The answer that refuses the whole request. */
    public ApiMessage refusal(Errors error) {
        if (message instanceof DeleteGroupsRequest request) {
            DeleteGroupsResponseData response = new DeleteGroupsResponseData();
            request.data()
                    .groupsNames()
                    .forEach(group ->
                            response.results()
                                    .add(
                                            new DeletedGroup()
                                                    .setGroupId(group)
                                                    .setErrorCode(error.code())));
            return response;
        }
        return message.getErrorResponse(0, error.exception()).data();
    }

    /** The same with an error message, which the responses about share groups carry. */
    public ApiMessage refusal(Errors error, String why) {
        ApiMessage response = refusal(error);
        switch (response) {
            case ShareGroupHeartbeatResponseData r -> r.setErrorMessage(why);
            case ShareGroupDescribeResponseData r ->
                    r.groups().forEach(group -> group.setErrorMessage(why));
            case DescribeShareGroupOffsetsResponseData r ->
                    r.groups().forEach(group -> group.setErrorMessage(why));
            case AlterShareGroupOffsetsResponseData r -> r.setErrorMessage(why);
            case DeleteShareGroupOffsetsResponseData r -> r.setErrorMessage(why);
            default -> {}
        }
        return response;
    }

    /** The encoded answer. */
    public ByteBuffer write(ApiMessage answer) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        answer.addSize(size, cache, version);
        ByteBuffer bytes = ByteBuffer.allocate(size.totalSize());
        answer.write(new ByteBufferAccessor(bytes), cache, version);
        return bytes.flip();
    }
}
