package io.mlog.cluster.gossip.wire;

import io.mlog.cluster.gossip.wire.MemberStatusRecord.Status;
import io.mlog.cluster.gossip.wire.Packet.MembershipGossip;
import io.mlog.cluster.gossip.wire.Packet.Ping;
import io.mlog.cluster.gossip.wire.Packet.Presence;
import io.mlog.cluster.gossip.wire.Packet.Step;
import io.mlog.cluster.gossip.wire.Packet.Sync;
import io.mlog.cluster.gossip.wire.Packet.TagsAnswer;
import io.mlog.cluster.gossip.wire.Packet.TagsRequest;
import io.mlog.model.HostPort;
import io.scalecube.cluster.Member;
import io.scalecube.cluster.fdetector.FailureDetectorImpl;
import io.scalecube.cluster.gossip.GossipProtocolImpl;
import io.scalecube.cluster.membership.MemberStatus;
import io.scalecube.cluster.membership.MembershipProtocolImpl;
import io.scalecube.cluster.metadata.MetadataStoreImpl;
import io.scalecube.cluster.transport.api.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts between our packets and the library's messages. The library's data types are
 * package-private; this class reads and creates them through their {@link java.io.Externalizable}
 * methods, whose order of fields it knows.
 */
final class LibraryMessages {
    private static final ReflectedType PING = ReflectedType.named("fdetector.PingData");
    private static final ReflectedType PRESENCE = ReflectedType.named("fdetector.PingData$AckType");
    private static final Object THERE = PRESENCE.constant("DEST_OK");
    private static final Object GONE = PRESENCE.constant("DEST_GONE");
    private static final ReflectedType RECORD = ReflectedType.named("membership.MembershipRecord");
    private static final ReflectedType SYNC = ReflectedType.named("membership.SyncData");
    private static final ReflectedType GOSSIP = ReflectedType.named("gossip.Gossip");
    private static final ReflectedType RUMOUR = ReflectedType.named("gossip.GossipRequest");
    private static final ReflectedType TAGS_REQUEST =
            ReflectedType.named("metadata.GetMetadataRequest");
    private static final ReflectedType TAGS_ANSWER =
            ReflectedType.named("metadata.GetMetadataResponse");

    private LibraryMessages() {}

    static Message message(GossipMessage sent) {
        return switch (sent.packet()) {
            case Ping ping -> message(sent, qualifier(ping.step()), pingData(ping));
            case Sync sync ->
                    message(
                            sent,
                            sync.isAnswer()
                                    ? MembershipProtocolImpl.SYNC_ACK
                                    : MembershipProtocolImpl.SYNC,
                            syncData(sync));
            case MembershipGossip gossip ->
                    message(sent, GossipProtocolImpl.GOSSIP_REQ, gossipData(gossip));
            case TagsRequest request ->
                    message(
                            sent,
                            MetadataStoreImpl.GET_METADATA_REQ,
                            TAGS_REQUEST.of(member(request.of())));
            case TagsAnswer answer ->
                    message(
                            sent,
                            MetadataStoreImpl.GET_METADATA_RESP,
                            TAGS_ANSWER.of(
                                    member(answer.of()), answer.tags().length, answer.tags()));
        };
    }

    /** The packet in a message that the library sends. */
    static Packet packet(Message message) {
        return switch (message.qualifier()) {
            case FailureDetectorImpl.PING -> ping(Step.ASK, message);
            case FailureDetectorImpl.PING_REQ -> ping(Step.ASK_FOR_ME, message);
            case FailureDetectorImpl.PING_ACK -> ping(Step.ANSWER, message);
            case MembershipProtocolImpl.SYNC -> sync(false, message);
            case MembershipProtocolImpl.SYNC_ACK -> sync(true, message);
            case GossipProtocolImpl.GOSSIP_REQ -> gossip(message);
            case MetadataStoreImpl.GET_METADATA_REQ ->
                    new TagsRequest(boot(TAGS_REQUEST.fieldsOf(message.data()).getFirst()));
            case MetadataStoreImpl.GET_METADATA_RESP -> {
                List<@Nullable Object> fields = TAGS_ANSWER.fieldsOf(message.data());
                yield new TagsAnswer(boot(fields.getFirst()), (byte[]) present(fields.get(2)));
            }
            default ->
                    throw new IllegalArgumentException(
                            "the gossip library sent an unknown message: " + message.qualifier());
        };
    }

    private static Message message(GossipMessage sent, String qualifier, Object data) {
        Message.Builder builder =
                Message.withData(data).qualifier(qualifier).sender(sent.sender().toString());
        if (!sent.correlation().isEmpty()) {
            builder.correlationId(sent.correlation());
        }
        return builder.build();
    }

    private static String qualifier(Step step) {
        return switch (step) {
            case ASK -> FailureDetectorImpl.PING;
            case ASK_FOR_ME -> FailureDetectorImpl.PING_REQ;
            case ANSWER -> FailureDetectorImpl.PING_ACK;
        };
    }

    private static Object pingData(Ping ping) {
        return PING.of(
                member(ping.from()),
                member(ping.to()),
                ping.issuer().map(LibraryMessages::member).orElse(null),
                ping.answer().map(LibraryMessages::presence).orElse(null));
    }

    private static Ping ping(Step step, Message message) {
        List<@Nullable Object> fields = PING.fieldsOf(message.data());
        return new Ping(
                step,
                boot(fields.get(0)),
                boot(fields.get(1)),
                Optional.ofNullable(fields.get(2)).map(LibraryMessages::boot),
                Optional.ofNullable(fields.get(3)).map(LibraryMessages::presence));
    }

    private static Object presence(Presence presence) {
        return switch (presence) {
            case THERE -> THERE;
            case GONE -> GONE;
        };
    }

    private static Presence presence(Object answer) {
        return answer.equals(THERE) ? Presence.THERE : Presence.GONE;
    }

    private static Object syncData(Sync sync) {
        List<@Nullable Object> fields = new ArrayList<>();
        fields.add(sync.records().size());
        sync.records().forEach(record -> fields.add(recordData(record)));
        return SYNC.of(fields.toArray());
    }

    private static Sync sync(boolean isAnswer, Message message) {
        List<@Nullable Object> fields = SYNC.fieldsOf(message.data());
        return new Sync(
                isAnswer,
                fields.subList(1, fields.size()).stream().map(LibraryMessages::record).toList());
    }

    private static Object gossipData(MembershipGossip gossip) {
        Message news =
                Message.withData(recordData(gossip.record()))
                        .qualifier(MembershipProtocolImpl.MEMBERSHIP_GOSSIP)
                        .build();
        return RUMOUR.of(
                1, GOSSIP.of(gossip.origin(), news, gossip.sequence()), gossip.passedOnBy());
    }

    /** The library sends one piece of news at a time, and only about members. */
    private static MembershipGossip gossip(Message message) {
        List<@Nullable Object> fields = RUMOUR.fieldsOf(message.data());
        List<@Nullable Object> gossip = GOSSIP.fieldsOf(present(fields.get(1)));
        Message news = (Message) present(gossip.get(1));
        return new MembershipGossip(
                (String) present(gossip.get(0)),
                (Long) present(gossip.get(2)),
                (String) present(fields.get(2)),
                record(news.data()));
    }

    private static Object recordData(MemberStatusRecord record) {
        return RECORD.of(
                member(record.boot()),
                MemberStatus.valueOf(record.status().name()),
                record.incarnation());
    }

    private static MemberStatusRecord record(@Nullable Object data) {
        List<@Nullable Object> fields = RECORD.fieldsOf(present(data));
        return new MemberStatusRecord(
                boot(fields.get(0)),
                Status.valueOf(((MemberStatus) present(fields.get(1))).name()),
                (Integer) present(fields.get(2)));
    }

    private static Member member(BootIdentity boot) {
        return new Member(
                boot.id(), boot.nodeId(), boot.address().toString(), GossipTransport.NAMESPACE);
    }

    private static BootIdentity boot(@Nullable Object data) {
        Member member = (Member) present(data);
        return BootIdentity.parse(member.id(), HostPort.parse(member.address()));
    }

    private static Object present(@Nullable Object field) {
        return Objects.requireNonNull(field, "the gossip library omitted a field");
    }
}
