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
import io.mlog.services.records.FetchCommand;
import io.mlog.services.records.FetchMarks;
import io.mlog.services.records.Isolation;
import io.mlog.services.records.PartitionFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.RecordService;
import io.mlog.services.topics.TopicService;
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
 * Builds the response to one Fetch request. Every visited partition gets its entry immediately,
 * whether it is rejected or waits for the record service, so that the response keeps their order.
 * Used by one thread at a time. Owns the slices from {@link #fillAndSend} until the reply is
 * delivered.
 */
final class FetchResponseBuilder {
    /** kafka-python 2.0 uses version 4, and fails on batches without any record. */
    private static final int FIRST_WITH_LONE_GAPS = 5;

    private static final int FIRST_WITH_LEADERS = 12;
    private static final int FIRST_WITH_TOPIC_IDS = 13;
    private static final int FIRST_WITH_ENDPOINTS = 16;

    /** The isolation level of Fetch and ListOffsets. */
    static final byte READ_COMMITTED = 1;

    private final FetchPlan.Served plan;
    private final TopicService topics;
    private final PreferredReadReplica readReplicas;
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
    private PartitionFetchRequest.@Nullable Key lastTopicKey;

    /** The last authorized topic, cached because the partitions of a topic are usually adjacent. */
    private @Nullable String lastAuthorizedTopic;

    FetchResponseBuilder(
            FetchPlan.Served plan,
            TopicService topics,
            PreferredReadReplica readReplicas,
            BrokerAddresses addresses,
            Call call) {
        this.plan = plan;

        this.topics = topics;
        this.readReplicas = readReplicas;
        this.addresses = addresses;
        this.call = call;
    }

    /** Adds an entry for each partition, and returns the command for those that are to be read. */
    FetchCommand command(FetchRequestData request, KafkaLimits limits) {
        MetadataImage image = topics.metadata();
        isolationLevel = request.isolationLevel();
        allowsFollower = PreferredReadReplica.tellsRack(request);
        List<PartitionFetch> toRead = new ArrayList<>();
        switch (plan) {
            case FetchPlan.Sessionless whole ->
                    whole.requests()
                            .forEach(
                                    requested -> admit(requested, request.rackId(), image, toRead));
            case FetchPlan.InSession inSession ->
                    begin(inSession.session(), request, image, toRead);
            case FetchPlan.Implicit implicit ->
                    begin(implicit.inSession().session(), request, image, toRead);
        }
        int maxBytes =
                call.connection().throttle().fetchBytes(call.clientId(), limits.maxFetchBytes());
        boolean waits = toRead.size() == entries.size() && request.minBytes() > 0;
        return new FetchCommand(
                request.isolationLevel() == READ_COMMITTED
                        ? Isolation.READ_COMMITTED
                        : Isolation.READ_UNCOMMITTED,
                allowsFollower,
                waits ? Math.clamp(request.maxWaitMs(), 0, limits.maxFetchWaitMs()) : 0,
                Math.clamp(request.minBytes(), 0, maxBytes),
                Math.clamp(request.maxBytes(), 0, maxBytes),
                toRead,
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
            List<PartitionFetch> toRead) {
        session.prepare(image, request, call);
        visited.addAll(session.due());
        List<SessionPartition> admitted = new ArrayList<>(visited.size());
        for (SessionPartition each : visited) {
            String topic = admit(each.asked(), request.rackId(), image, toRead);
            each.admit(topic);
            if (topic != null) {
                admitted.add(each);
            }
        }
        visit = session.begin(admitted);
    }

    /** Adds the partition's entry. Returns its topic's name if it is added to {@code toRead}. */
    private @Nullable String admit(
            PartitionFetchRequest requested,
            String rack,
            MetadataImage image,
            List<PartitionFetch> toRead) {
        PartitionData entry = entry(requested);
        entries.add(entry);
        Optional<String> name = name(requested.key(), image);
        if (name.isEmpty()) {
            entry.setErrorCode(ErrorCode.UNKNOWN_TOPIC_ID.kafkaCode());
        } else if (!mayRead(name.get())) {
            entry.setErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.kafkaCode());
        } else if (requested.key().partition() < 0) {
            entry.setErrorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.kafkaCode());
        } else {
            PartitionFetch named = requested.named(name.get());
            if (!redirect(rack, named, entry)) {
                waiting.add(entry);
                toRead.add(named);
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

    /** Fills the waiting entries, in the command's order, and sends the response. */
    void fillAndSend(List<PartitionFetched> found, RecordService records) {
        List<PartitionFetched> fetched =
                call.connection().login().needsRecheck(call.checkedAccess(), call.checkedCaller())
                        ? stillAllowed(found)
                        : found;
        KafkaReply reply;
        try {
            fill(fetched);
            if (!populateResponse()) {
                reply = call.encode(staleEpochResponse());
                fetched.forEach(partition -> partition.records().release());
                call.deliver(reply);
                return;
            }
            if (allowsFollower) {
                readReplicas.served(fetched);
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
     * Releases the records that the caller may no longer read. An expired SASL session gets no
     * error, because a client can re-authenticate only after this response.
     */
    private List<PartitionFetched> stillAllowed(List<PartitionFetched> found) {
        boolean authenticated = call.isAuthenticated();
        lastAuthorizedTopic = null;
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

    /** Responds to a request that has no partition to read. */
    void send() {
        call.reply(populateResponse() ? response : staleEpochResponse());
    }

    /**
     * Adds the entries to the response. Returns false if a later request has already advanced the
     * session.
     */
    private boolean populateResponse() {
        return switch (plan) {
            case FetchPlan.Sessionless whole -> {
                for (int i = 0; i < entries.size(); i++) {
                    addToResponse(whole.requests().get(i), entries.get(i));
                }
                yield true;
            }
            case FetchPlan.InSession inSession -> {
                response.setSessionId(inSession.session().id());
                Optional<BitSet> included = inSession.session().told(inSession, visited, entries);
                included.ifPresent(this::addChanged);
                yield included.isPresent();
            }
            case FetchPlan.Implicit(
                            FetchPlan.InSession inSession,
                            List<SessionPartition> listed) -> {
                addAll(listed);
                yield inSession.session().told(inSession, visited, entries).isPresent();
            }
        };
    }

    private void addChanged(BitSet included) {
        for (int i = included.nextSetBit(0); i >= 0; i = included.nextSetBit(i + 1)) {
            addToResponse(visited.get(i).asked(), entries.get(i));
        }
    }

    private void addAll(List<SessionPartition> listed) {
        IdentityHashMap<SessionPartition, PartitionData> fresh =
                new IdentityHashMap<>(visited.size());
        for (int i = 0; i < visited.size(); i++) {
            fresh.put(visited.get(i), entries.get(i));
        }
        for (SessionPartition each : listed) {
            PartitionData entry = fresh.get(each);
            addToResponse(
                    each.asked(), entry == null ? each.unchanged(entry(each.asked())) : entry);
        }
    }

    /** Adjacent entries of one topic share one topic entry. */
    private void addToResponse(PartitionFetchRequest requested, PartitionData entry) {
        PartitionFetchRequest.Key key = requested.key();
        if (lastTopicKey == null || !key.isOfSameTopic(lastTopicKey)) {
            response.responses()
                    .add(
                            new FetchableTopicResponse()
                                    .setTopic(key.topic())
                                    .setTopicId(key.topicId()));
            lastTopicKey = key;
        }
        response.responses().getLast().partitions().add(entry);
    }

    private static FetchResponseData staleEpochResponse() {
        return new FetchResponseData()
                .setErrorCode(ErrorCode.INVALID_FETCH_SESSION_EPOCH.kafkaCode());
    }

    /**
     * Redirects the consumer to a preferred read replica, if there is one (KIP-392), and returns
     * whether it did.
     */
    private boolean redirect(String rack, PartitionFetch fetch, PartitionData entry) {
        Optional<Integer> replica = readReplicas.better(rack, fetch);
        replica.ifPresent(entry::setPreferredReadReplica);
        return replica.isPresent();
    }

    private Optional<String> name(PartitionFetchRequest.Key key, MetadataImage image) {
        return call.version() < FIRST_WITH_TOPIC_IDS
                ? Optional.of(key.topic())
                : image.topic(TopicIds.of(key.topicId())).map(TopicImage::name);
    }

    private PartitionData entry(PartitionFetchRequest requested) {
        return new PartitionData()
                .setPartitionIndex(requested.key().partition())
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
                    result.aborted().stream().map(FetchResponseBuilder::aborted).toList());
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
            setCurrentLeader(entry, result.partition());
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
    private void setCurrentLeader(PartitionData entry, TopicPartition partition) {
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
        if (!topic.equals(lastAuthorizedTopic) && !call.allowsOnTopic(Operation.READ, topic)) {
            return false;
        }
        lastAuthorizedTopic = topic;
        return true;
    }
}
