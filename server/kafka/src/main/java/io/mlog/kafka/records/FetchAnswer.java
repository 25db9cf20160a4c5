package io.mlog.kafka.records;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaErrors;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.SliceRecords;
import io.mlog.kafka.api.TopicIds;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.QuotaKey;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.RecordsSlice;
import io.mlog.services.FetchCommand;
import io.mlog.services.FetchCommand.PartitionFetch;
import io.mlog.services.FetchMarks;
import io.mlog.services.Isolation;
import io.mlog.services.PartitionFetched;
import io.mlog.services.RecordService;
import io.mlog.services.TopicService;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpoint;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * The answer to one Fetch while it is being built: every visited partition gets its entry at once,
 * refused or waiting for the record service, so that the answer has their order. Used by one thread
 * after the other. Owns the slices from {@link #fillAndSend} until the reply is passed on.
 */
final class FetchAnswer {
    /** kafka-python 2.0 uses version 4, and fails on batches without any record. */
    private static final int FIRST_WITH_LONE_GAPS = 5;

    private static final int FIRST_WITH_LEADERS = 12;
    private static final int FIRST_WITH_TOPIC_IDS = 13;
    private static final int FIRST_WITH_ENDPOINTS = 16;

    /** The isolation level of Fetch and ListOffsets. */
    static final byte READ_COMMITTED = 1;

    private final FetchPlan.Served plan;
    private final TopicService topics;
    private final PreferredReadReplica nearby;
    private final BrokerAddresses addresses;
    private final Call call;
    private final FetchResponseData response = new FetchResponseData();

    /** One entry for each visited partition. */
    private final List<PartitionData> entries = new ArrayList<>();

    private final List<PartitionData> waiting = new ArrayList<>();

    /** In a session, the partition of each entry. */
    private final List<SessionPartition> visited = new ArrayList<>();

    private FetchMarks.@Nullable Visit visit;
    private byte isolationLevel;
    private boolean allowsFollower;
    private PartitionFetchRequest.@Nullable Key lastTold;

    /** The topic that was allowed last: its partitions mostly follow each other. */
    private @Nullable String allowed;

    FetchAnswer(
            FetchPlan.Served plan,
            TopicService topics,
            PreferredReadReplica nearby,
            BrokerAddresses addresses,
            Call call) {
        this.plan = plan;

        this.topics = topics;
        this.nearby = nearby;
        this.addresses = addresses;
        this.call = call;
    }

    /**
     * Adds an entry for each partition; the command has the partitions that are not refused here.
     */
    FetchCommand command(FetchRequestData request, KafkaLimits limits) {
        MetadataImage image = topics.metadata();
        isolationLevel = request.isolationLevel();
        allowsFollower = PreferredReadReplica.tellsRack(request);
        List<PartitionFetch> wanted = new ArrayList<>();
        switch (plan) {
            case FetchPlan.Whole whole ->
                    whole.requests()
                            .forEach(asked -> admit(asked, request.rackId(), image, wanted));
            case FetchPlan.InSession inSession ->
                    begin(inSession.session(), request, image, wanted);
            case FetchPlan.Implicit implicit ->
                    begin(implicit.inSession().session(), request, image, wanted);
        }
        int mostBytes =
                call.connection().throttle().fetchBytes(call.clientId(), limits.maxFetchBytes());
        boolean waits = wanted.size() == entries.size() && request.minBytes() > 0;
        return new FetchCommand(
                request.isolationLevel() == READ_COMMITTED
                        ? Isolation.READ_COMMITTED
                        : Isolation.READ_UNCOMMITTED,
                allowsFollower,
                waits ? Math.clamp(request.maxWaitMs(), 0, limits.maxFetchWaitMs()) : 0,
                Math.clamp(request.minBytes(), 0, mostBytes),
                Math.clamp(request.maxBytes(), 0, mostBytes),
                wanted,
                call.version() < FIRST_WITH_LONE_GAPS
                        ? FetchCommand.Gaps.NEVER_ALONE
                        : FetchCommand.Gaps.ALONE_AT_END,
                call.caller().principal(),
                visit);
    }

    private void begin(
            FetchSession session,
            FetchRequestData request,
            MetadataImage image,
            List<PartitionFetch> wanted) {
        session.prepare(image, request, call);
        visited.addAll(session.due());
        List<SessionPartition> admitted = new ArrayList<>(visited.size());
        for (SessionPartition each : visited) {
            String topic = admit(each.asked(), request.rackId(), image, wanted);
            each.admit(topic);
            if (topic != null) {
                admitted.add(each);
            }
        }
        visit = session.begin(admitted);
    }

    /** Adds the partition's entry. Returns its topic's name if it is added to {@code wanted}. */
    private @Nullable String admit(
            PartitionFetchRequest asked,
            String rack,
            MetadataImage image,
            List<PartitionFetch> wanted) {
        PartitionData entry = entry(asked);
        entries.add(entry);
        Optional<String> name = name(asked.key(), image);
        if (name.isEmpty()) {
            entry.setErrorCode(ErrorCode.UNKNOWN_TOPIC_ID.kafkaCode());
        } else if (!mayRead(name.get())) {
            entry.setErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.kafkaCode());
        } else if (asked.key().partition() < 0) {
            entry.setErrorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.kafkaCode());
        } else {
            PartitionFetch named = asked.named(name.get());
            if (!sentAway(rack, named, entry)) {
                waiting.add(entry);
                wanted.add(named);
                return name.get();
            }
        }
        call.failed(name.orElse(""), entry.errorCode());
        return null;
    }

    /** Whether there is nothing to read, and no session's partition to wait for. */
    boolean isComplete() {
        return waiting.isEmpty() && (visit == null || !entries.isEmpty());
    }

    /** Fills the waiting entries, in the command's order, and answers. */
    void fillAndSend(List<PartitionFetched> found, RecordService records) {
        List<PartitionFetched> fetched =
                call.connection().login().needsRecheck(call.checkedAccess(), call.checkedCaller())
                        ? stillAllowed(found)
                        : found;
        KafkaReply reply;
        try {
            fill(fetched);
            if (!tell()) {
                reply = call.encode(overtaken());
                fetched.forEach(partition -> partition.records().release());
                call.deliver(reply);
                return;
            }
            if (allowsFollower) {
                nearby.served(fetched);
            }
            for (PartitionFetched each : fetched) {
                records.countSent(each.partition(), each.records().sizeBytes());
            }
            reply = call.encode(response);
        } catch (RuntimeException e) {
            fetched.forEach(partition -> partition.records().release());
            throw e;
        }
        fetched.stream()
                .map(PartitionFetched::records)
                .filter(slice -> slice.sizeBytes() == 0)
                .forEach(RecordsSlice::release);
        call.deliver(reply);
    }

    /**
     * Releases the records that the caller may no longer read. An ended session gets no error,
     * because a client can re-authenticate only after this response.
     */
    private List<PartitionFetched> stillAllowed(List<PartitionFetched> found) {
        boolean authenticated = call.isAuthenticated();
        allowed = null;
        List<PartitionFetched> results = new ArrayList<>(found.size());
        for (PartitionFetched each : found) {
            if (!mayRead(each.partition().topic())) {
                each.records().release();
                results.add(
                        PartitionFetched.refused(
                                each.partition(),
                                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                                "READ is denied"));
            } else if (!authenticated && each.records().sizeBytes() > 0) {
                each.records().release();
                results.add(
                        PartitionFetched.found(
                                each.partition(),
                                each.highWatermark(),
                                each.lastStableOffset(),
                                each.logStartOffset(),
                                RecordsSlice.EMPTY));
            } else {
                results.add(each);
            }
        }
        return results;
    }

    /** Answers a request without any partition to read. */
    void send() {
        call.reply(tell() ? response : overtaken());
    }

    /**
     * Puts the entries to send into the response; false when the session has continued without this
     * request.
     */
    private boolean tell() {
        return switch (plan) {
            case FetchPlan.Whole whole -> {
                for (int i = 0; i < entries.size(); i++) {
                    tell(whole.requests().get(i), entries.get(i));
                }
                yield true;
            }
            case FetchPlan.InSession inSession -> {
                response.setSessionId(inSession.session().id());
                Optional<BitSet> told = inSession.session().told(inSession, visited, entries);
                told.ifPresent(this::tellNews);
                yield told.isPresent();
            }
            case FetchPlan.Implicit(
                            FetchPlan.InSession inSession,
                            List<SessionPartition> listed) -> {
                tellAll(listed);
                yield inSession.session().told(inSession, visited, entries).isPresent();
            }
        };
    }

    private void tellNews(BitSet told) {
        for (int i = told.nextSetBit(0); i >= 0; i = told.nextSetBit(i + 1)) {
            tell(visited.get(i).asked(), entries.get(i));
        }
    }

    private void tellAll(List<SessionPartition> listed) {
        IdentityHashMap<SessionPartition, PartitionData> fresh =
                new IdentityHashMap<>(visited.size());
        for (int i = 0; i < visited.size(); i++) {
            fresh.put(visited.get(i), entries.get(i));
        }
        for (SessionPartition each : listed) {
            PartitionData entry = fresh.get(each);
            tell(each.asked(), entry == null ? each.unchanged(entry(each.asked())) : entry);
        }
    }

    /** Adjacent entries of one topic share one topic entry. */
    private void tell(PartitionFetchRequest asked, PartitionData entry) {
        PartitionFetchRequest.Key key = asked.key();
        if (lastTold == null || !key.isOfSameTopic(lastTold)) {
            response.responses()
                    .add(
                            new FetchableTopicResponse()
                                    .setTopic(key.topic())
                                    .setTopicId(key.topicId()));
            lastTold = key;
        }
        response.responses().getLast().partitions().add(entry);
    }

    private static FetchResponseData overtaken() {
        return new FetchResponseData()
                .setErrorCode(ErrorCode.INVALID_FETCH_SESSION_EPOCH.kafkaCode());
    }

    /** Whether the consumer is to read the partition from a nearer replica (KIP-392). */
    private boolean sentAway(String rack, PartitionFetch wanted, PartitionData entry) {
        Optional<Integer> replica = nearby.better(rack, wanted);
        replica.ifPresent(entry::setPreferredReadReplica);
        return replica.isPresent();
    }

    private Optional<String> name(PartitionFetchRequest.Key key, MetadataImage image) {
        return call.version() < FIRST_WITH_TOPIC_IDS
                ? Optional.of(key.topic())
                : image.topic(TopicIds.of(key.topicId())).map(TopicImage::name);
    }

    private PartitionData entry(PartitionFetchRequest asked) {
        return new PartitionData()
                .setPartitionIndex(asked.key().partition())
                .setHighWatermark(-1)
                .setAbortedTransactions(isolationLevel == READ_COMMITTED ? List.of() : null)
                .setRecords(MemoryRecords.EMPTY);
    }

    private void fill(List<PartitionFetched> fetched) {
        while (visit != null && waiting.size() < fetched.size()) {
            SessionPartition changed = (SessionPartition) visit.partition(waiting.size());
            visited.add(changed);
            entries.add(entry(changed.asked()));
            waiting.add(entries.getLast());
        }
        if (fetched.size() != waiting.size()) {
            throw new IllegalStateException(
                    fetched.size() + " results for " + waiting.size() + " partitions");
        }
        long sizeBytes = 0;
        for (int i = 0; i < fetched.size(); i++) {
            fill(waiting.get(i), fetched.get(i));
            PartitionFetched each = fetched.get(i);
            sizeBytes += each.records().sizeBytes();
            if (each.error() != ErrorCode.NONE) {
                call.failed(each.partition().topic(), each.error().kafkaCode());
            } else {
                call.connection()
                        .activity()
                        .consumed(each.partition().topic(), each.records().sizeBytes());
            }
        }
        response.setThrottleTimeMs(call.charge(QuotaKey.CONSUMER_BYTE_RATE, sizeBytes));
    }

    private void fill(PartitionData entry, PartitionFetched result) {
        entry.setErrorCode(KafkaErrors.toClients(result.error()))
                .setHighWatermark(result.highWatermark())
                .setLastStableOffset(result.lastStableOffset())
                .setLogStartOffset(result.logStartOffset())
                .setRecords(records(result.records()));
        if (!result.aborted().isEmpty()) {
            entry.setAbortedTransactions(
                    result.aborted().stream().map(FetchAnswer::aborted).toList());
        }
        if (result.divergence().isPresent()) {
            entry.divergingEpoch()
                    .setEpoch(result.divergence().get().leaderEpoch())
                    .setEndOffset(result.divergence().get().offset());
        }
        boolean staleLeader =
                result.error() == ErrorCode.NOT_LEADER
                        || result.error() == ErrorCode.FENCED_LEADER_EPOCH;
        if (staleLeader && call.version() >= FIRST_WITH_LEADERS) {
            tellLeader(entry, result.partition());
        }
    }

    private static FetchResponseData.AbortedTransaction aborted(AbortedTransaction aborted) {
        return new FetchResponseData.AbortedTransaction()
                .setProducerId(aborted.producerId())
                .setFirstOffset(aborted.firstOffset());
    }

    private static BaseRecords records(RecordsSlice slice) {
        return slice.sizeBytes() == 0 ? MemoryRecords.EMPTY : new SliceRecords(slice);
    }

    /** Saves the client a Metadata request (KIP-951). */
    private void tellLeader(PartitionData entry, TopicPartition partition) {
        MetadataImage image = topics.metadata();
        Optional<PartitionImage> known = image.partition(partition);
        if (known.isEmpty()) {
            return;
        }
        int leader = known.get().leader();
        entry.setCurrentLeader(
                new LeaderIdAndEpoch()
                        .setLeaderId(leader)
                        .setLeaderEpoch(known.get().leaderEpoch()));
        if (call.version() >= FIRST_WITH_ENDPOINTS
                && response.nodeEndpoints().find(leader) == null) {
            addresses
                    .byId(leader, image, call.connection())
                    .ifPresent(node -> response.nodeEndpoints().add(endpoint(node)));
        }
    }

    private static NodeEndpoint endpoint(BrokerAddresses.Node node) {
        return new NodeEndpoint()
                .setNodeId(node.id())
                .setHost(node.address().host())
                .setPort(node.address().port())
                .setRack(node.rack());
    }

    private boolean mayRead(String topic) {
        if (!topic.equals(allowed) && !call.allowsOnTopic(Operation.READ, topic)) {
            return false;
        }
        allowed = topic;
        return true;
    }
}
