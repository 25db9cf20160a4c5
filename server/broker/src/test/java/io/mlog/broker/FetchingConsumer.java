package io.mlog.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.fixtures.FakeBroker;
import io.mlog.fixtures.FakeReplicas;
import io.mlog.fixtures.FakeSecurity;
import io.mlog.fixtures.FakeTopics;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaConnection;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.ReplyPart;
import io.mlog.kafka.api.TopicIds;
import io.mlog.kafka.records.FetchHandler;
import io.mlog.kafka.records.FetchSessions;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.security.ClientActivity;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;

/** A Kafka consumer of a {@link FetchedTopic}, which calls a fetch handler of its own. */
final class FetchingConsumer {
    private static final short VERSION = 16;

    enum Kind {
        SESSION,
        /** Lists all partitions in each request, as librdkafka does. */
        NO_SESSION,
        /** The same with a broker that has no memory for sessions. */
        NO_MEMORY
    }

    record Result(
            Errors error,
            long highWatermark,
            long lastStable,
            long logStart,
            int bytes,
            int aborted) {}

    /** The wanted offsets by partition, in the order in which the broker has to serve them. */
    final SequencedMap<Integer, Long> offsets = new LinkedHashMap<>();

    final FetchSessions sessions;
    FakeSecurity security = new FakeSecurity();
    FetchRequestData template = new FetchRequestData().setMinBytes(1);
    int quotaBytes = Integer.MAX_VALUE;
    int lastFetchedEpoch = -1;
    long sessionClockMs;
    long sessionBytes;

    private final FetchedTopic topic;
    private final Kind kind;
    private final FetchHandler handler;
    private final KafkaConnection connection = connection();
    private final BlockingQueue<KafkaReply> replies = new LinkedBlockingQueue<>();
    private final Map<Integer, Long> sent = new HashMap<>();
    private final Map<Integer, Result> known = new TreeMap<>();
    private int session;
    private int epoch;

    FetchingConsumer(FetchedTopic topic, Kind kind) {
        this.topic = topic;
        this.kind = kind;
        sessionBytes = kind == Kind.NO_MEMORY ? 0 : 1 << 20;
        sessions =
                new FetchSessions(
                        FetchSessions.Limits.within(0), () -> sessionClockMs, () -> sessionBytes);
        FakeTopics topics =
                new FakeTopics() {
                    @Override
                    public MetadataImage metadata() {
                        return topic.image;
                    }
                };
        FakeBroker broker = new FakeBroker();
        handler =
                new FetchHandler(
                        topic.records,
                        new FakeReplicas(),
                        topics,
                        broker,
                        new BrokerAddresses(broker),
                        sessions,
                        KafkaLimits.DEFAULTS);
    }

    private KafkaConnection connection() {
        return (KafkaConnection)
                Proxy.newProxyInstance(
                        KafkaConnection.class.getClassLoader(),
                        new Class<?>[] {KafkaConnection.class, Throttle.class},
                        (self, method, arguments) ->
                                switch (method.getName()) {
                                    case "login" -> security;
                                    case "throttle" -> self;
                                    case "activity" -> ClientActivity.NONE;
                                    case "clientSoftware" -> "unknown";
                                    case "fetchBytes" -> Math.min(quotaBytes, (int) arguments[1]);
                                    case "charge" -> 0;
                                    case "hashCode" -> System.identityHashCode(self);
                                    case "whenClosed" -> "";
                                    default ->
                                            throw new UnsupportedOperationException(
                                                    method.getName());
                                });
    }

    void send(int maxWaitMs) {
        var wanted = new FetchRequestData.FetchTopic().setTopicId(TopicIds.uuid(topic.id));
        offsets.forEach((index, offset) -> {
            if (!offset.equals(sent.get(index))) {
                wanted.partitions()
                        .add(
                                new FetchRequestData.FetchPartition()
                                        .setPartition(index)
                                        .setFetchOffset(offset)
                                        .setLastFetchedEpoch(lastFetchedEpoch)
                                        .setPartitionMaxBytes(200));
            }
        });
        sent.keySet().removeAll(offsets.keySet());
        var forgotten =
                new FetchRequestData.ForgottenTopic()
                        .setTopicId(wanted.topicId())
                        .setPartitions(List.copyOf(sent.keySet()));
        sent.clear();
        FetchRequestData request =
                template.duplicate().setMaxWaitMs(maxWaitMs).setTopics(List.of(wanted));
        if (kind == Kind.SESSION) {
            request.setSessionId(session)
                    .setSessionEpoch(epoch++)
                    .setForgottenTopicsData(List.of(forgotten));
            sent.putAll(offsets);
        }
        handler.handle(request, new Call(handler.versions(), VERSION, 1, connection, replies::add));
    }

    boolean hasResponse() {
        return !replies.isEmpty();
    }

    Map<Integer, Result> fetch() throws Exception {
        send(0);
        return receiveAfterTimeout();
    }

    Map<Integer, Result> receiveAfterTimeout() throws Exception {
        for (int i = 0; i < 2 && !hasResponse(); i++) {
            topic.timer.pass(5000);
        }
        assertThat(replies).isNotEmpty();
        return receive();
    }

    /** What the next response means for every wanted partition, also for those that it omits. */
    Map<Integer, Result> receive() throws Exception {
        FetchResponseData response = response();
        assertThat(response.errorCode()).isZero();
        session = response.sessionId();
        known.keySet().retainAll(sent.keySet());
        known.replaceAll((_, last) ->
                new Result(Errors.NONE, last.highWatermark, last.lastStable, last.logStart, 0, 0));
        response.responses().forEach(each -> each.partitions().forEach(this::learn));
        assertThat(session != 0).isEqualTo(kind == Kind.SESSION);
        return new TreeMap<>(known);
    }

    private void learn(FetchResponseData.PartitionData entry) {
        int index = entry.partitionIndex();
        int bytes = entry.records().sizeInBytes();
        int aborted = entry.abortedTransactions() == null ? 0 : entry.abortedTransactions().size();
        known.put(
                index,
                new Result(
                        Errors.forCode(entry.errorCode()),
                        entry.highWatermark(),
                        entry.lastStableOffset(),
                        entry.logStartOffset(),
                        bytes,
                        aborted));
        if (bytes > 0) {
            offsets.putLast(index, offsets.getOrDefault(index, 0L) + 1);
        }
    }

    FetchResponseData response() throws Exception {
        KafkaReply.Send send = (KafkaReply.Send) replies.take();
        ByteBuffer frame = ByteBuffer.allocate((int) send.sizeBytes());
        for (ReplyPart part : send.parts()) {
            switch (part) {
                case ReplyPart.Bytes bytes -> frame.put(bytes.bytes());
                case ReplyPart.Records records -> records.slice().read(0, frame);
            }
        }
        send.release();
        // The length, the correlation ID and the header's tagged fields come first.
        return new FetchResponseData(new ByteBufferAccessor(frame.position(9)), VERSION);
    }
}
