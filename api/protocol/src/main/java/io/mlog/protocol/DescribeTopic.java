package io.mlog.protocol;

import io.mlog.model.HostPort;
import io.mlog.model.TopicId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Describes a topic's partitions and configs. */
public final class DescribeTopic {
    private DescribeTopic() {}

    /**
     * The request.
     *
     * @param autoCreate whether an unknown topic is created, as by a Produce, if the broker allows
     *     that
     */
    public record Request(String topic, boolean autoCreate) implements RpcRequest<Response> {
        @Override
        public String type() {
            return "DescribeTopic";
        }

        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.flag("autoCreate", autoCreate);
        }

        static Request read(JsonReader in) throws IOException {
            String topic = null;
            boolean autoCreate = false;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "autoCreate" -> autoCreate = in.bool();
                    default -> in.skip();
                }
            }
            return new Request(in.required("topic", topic), autoCreate);
        }
    }

    /**
     * The topic.
     *
     * @param topicId the topic ID
     * @param replicas the replication factor
     * @param configs every effective configuration value, by name
     * @param partitions by index: element i is partition i
     */
    public record Response(
            String topic,
            TopicId topicId,
            int replicas,
            List<Config> configs,
            List<Partition> partitions)
            implements RpcResponse {
        public Response {
            configs = List.copyOf(configs);
            partitions = List.copyOf(partitions);
        }

        @Override
        public String type() {
            return "DescribeTopicResponse";
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            out.string("topicId", topicId.toString());
            out.number("replicas", replicas);
            out.list("configs", configs, Config::write);
            out.list("partitions", partitions, Partition::write);
        }

        static Response read(JsonReader in) throws IOException {
            String topic = null;
            TopicId topicId = null;
            Integer replicas = null;
            List<Config> configs = null;
            List<Partition> partitions = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "topicId" -> topicId = in.topicId();
                    case "replicas" -> replicas = in.int32(0, Integer.MAX_VALUE);
                    case "configs" -> configs = in.list(Config::read);
                    case "partitions" -> partitions = in.list(Partition::read);
                    default -> in.skip();
                }
            }
            return new Response(
                    in.required("topic", topic),
                    in.required("topicId", topicId),
                    in.required("replicas", replicas),
                    in.required("configs", configs),
                    in.required("partitions", partitions));
        }
    }

    /**
     * A configuration value.
     *
     * @param value empty when there is none
     * @param source where it comes from: topic, broker or default
     */
    public record Config(String name, Optional<String> value, String source) {
        static Config read(JsonReader in) throws IOException {
            in.object();
            String name = null;
            Optional<String> value = Optional.empty();
            String source = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "name" -> name = in.string();
                    case "value" -> value = in.optionalString();
                    case "source" -> source = in.string();
                    default -> in.skip();
                }
            }
            return new Config(in.required("name", name), value, in.required("source", source));
        }

        static void write(JsonWriter out, Config element) throws IOException {
            out.beginObject();
            out.string("name", element.name);
            out.stringOrNull("value", element.value);
            out.string("source", element.source);
            out.endObject();
        }
    }

    /**
     * A partition.
     *
     * @param leaderNodeId empty while there is no leader
     * @param leaderAddr address at which this client reaches the leader, empty while there is none
     * @param leaderEpoch the current leader epoch
     * @param replicas node ids, the preferred leader first
     * @param isr node ids of the in-sync replicas
     * @param log the log of the responding broker's replica, empty when it has none
     * @param candidates while there is no leader: the replicas that were in sync or have reported
     *     their logs
     */
    public record Partition(
            int partition,
            Optional<String> leaderNodeId,
            Optional<HostPort> leaderAddr,
            int leaderEpoch,
            List<String> replicas,
            List<String> isr,
            Optional<Log> log,
            List<Candidate> candidates) {
        public Partition {
            replicas = List.copyOf(replicas);
            isr = List.copyOf(isr);
            candidates = List.copyOf(candidates);
        }

        /** A partition with a leader. */
        public Partition(
                int partition,
                Optional<String> leaderNodeId,
                Optional<HostPort> leaderAddr,
                int leaderEpoch,
                List<String> replicas,
                List<String> isr,
                Optional<Log> log) {
            this(partition, leaderNodeId, leaderAddr, leaderEpoch, replicas, isr, log, List.of());
        }

        static Partition read(JsonReader in) throws IOException {
            in.object();
            int partition = 0;
            Optional<String> leaderNodeId = Optional.empty();
            Optional<HostPort> leaderAddr = Optional.empty();
            Integer leaderEpoch = null;
            List<String> replicas = null;
            List<String> isr = null;
            Optional<Log> log = Optional.empty();
            List<Candidate> candidates = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                    case "leaderNodeId" -> leaderNodeId = in.optionalString();
                    case "leaderAddr" -> leaderAddr = in.optionalAddress();
                    case "leaderEpoch" -> leaderEpoch = in.int32(0, Integer.MAX_VALUE);
                    case "replicas" -> replicas = in.list(JsonReader::string);
                    case "isr" -> isr = in.list(JsonReader::string);
                    case "log" -> log = in.isNull() ? Optional.empty() : Optional.of(Log.read(in));
                    case "candidates" -> candidates = in.list(Candidate::read);
                    default -> in.skip();
                }
            }
            return new Partition(
                    partition,
                    leaderNodeId,
                    leaderAddr,
                    in.required("leaderEpoch", leaderEpoch),
                    in.required("replicas", replicas),
                    in.required("isr", isr),
                    log,
                    candidates);
        }

        static void write(JsonWriter out, Partition element) throws IOException {
            out.beginObject();
            out.number("partition", element.partition);
            out.stringOrNull("leaderNodeId", element.leaderNodeId);
            out.addressOrNull("leaderAddr", element.leaderAddr);
            out.number("leaderEpoch", element.leaderEpoch);
            out.stringList("replicas", element.replicas);
            out.stringList("isr", element.isr);
            if (element.log.isPresent()) {
                element.log.get().write(out);
            } else {
                out.nullValue("log");
            }
            if (!element.candidates.isEmpty()) {
                out.list("candidates", element.candidates, Candidate::write);
            }
            out.endObject();
        }
    }

    /**
     * A replica of a leaderless partition.
     *
     * @param wasInSync whether the replica had every committed record when the last leader was lost
     * @param log the replica's log; empty if it has not been reported or is unusable
     * @param usable false if the replica has reported that its log is unusable
     */
    public record Candidate(
            String nodeId, boolean wasInSync, boolean usable, Optional<Extent> log) {
        static Candidate read(JsonReader in) throws IOException {
            in.object();
            String nodeId = null;
            boolean wasInSync = false;
            boolean usable = true;
            Optional<Extent> log = Optional.empty();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "nodeId" -> nodeId = in.string();
                    case "wasInSync" -> wasInSync = in.bool();
                    case "usable" -> usable = in.bool();
                    case "log" ->
                            log = in.isNull() ? Optional.empty() : Optional.of(Extent.read(in));
                    default -> in.skip();
                }
            }
            return new Candidate(in.required("nodeId", nodeId), wasInSync, usable, log);
        }

        static void write(JsonWriter out, Candidate element) throws IOException {
            out.beginObject();
            out.string("nodeId", element.nodeId);
            out.bool("wasInSync", element.wasInSync);
            out.bool("usable", element.usable);
            if (element.log.isPresent()) {
                element.log.get().write(out);
            } else {
                out.nullValue("log");
            }
            out.endObject();
        }
    }

    /**
     * The offset range of a log.
     *
     * @param lastEpoch the leader epoch of the last record, or -1 if the log is empty
     * @param startOffset the log start offset
     * @param endOffset the log end offset
     * @param highWatermark the last high watermark known to the replica
     */
    public record Extent(int lastEpoch, long startOffset, long endOffset, long highWatermark) {
        static Extent read(JsonReader in) throws IOException {
            in.object();
            int lastEpoch = -1;
            Long startOffset = null;
            Long endOffset = null;
            long highWatermark = 0;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "lastEpoch" -> lastEpoch = in.int32(-1, Integer.MAX_VALUE);
                    case "startOffset" -> startOffset = in.int64();
                    case "endOffset" -> endOffset = in.int64();
                    case "highWatermark" -> highWatermark = in.int64();
                    default -> in.skip();
                }
            }
            return new Extent(
                    lastEpoch,
                    in.required("startOffset", startOffset),
                    in.required("endOffset", endOffset),
                    highWatermark);
        }

        void write(JsonWriter out) throws IOException {
            out.field("log");
            out.beginObject();
            out.number("lastEpoch", lastEpoch);
            out.number("startOffset", startOffset);
            out.number("endOffset", endOffset);
            out.number("highWatermark", highWatermark);
            out.endObject();
        }
    }

    /**
     * A replica's log.
     *
     * @param logStartOffset first offset still readable
     * @param highWatermark first offset that consumers cannot read yet
     * @param logEndOffset offset that the next record gets
     * @param flushedOffset first offset not yet durable on this disk
     * @param sizeBytes bytes of its segments
     * @param followers state of the other replicas while it leads, otherwise empty
     * @param online false once the log is offline; {@code problem} then says why
     * @param refusals rejected requests by error code, most recent first
     * @param lastStableOffset first offset that {@code read_committed} consumers cannot read yet;
     *     empty while the partition has seen no transaction
     * @param openTransactions the oldest open transactions, oldest first
     */
    public record Log(
            long logStartOffset,
            long highWatermark,
            long logEndOffset,
            long flushedOffset,
            long sizeBytes,
            int segments,
            List<Follower> followers,
            boolean online,
            Optional<String> problem,
            List<Refusals> refusals,
            OptionalLong lastStableOffset,
            List<OpenTransaction> openTransactions) {
        public Log {
            followers = List.copyOf(followers);
            refusals = List.copyOf(refusals);
            openTransactions = List.copyOf(openTransactions);
        }

        /** A log without transactions. */
        public Log(
                long logStartOffset,
                long highWatermark,
                long logEndOffset,
                long flushedOffset,
                long sizeBytes,
                int segments,
                List<Follower> followers,
                boolean online,
                Optional<String> problem,
                List<Refusals> refusals) {
            this(
                    logStartOffset,
                    highWatermark,
                    logEndOffset,
                    flushedOffset,
                    sizeBytes,
                    segments,
                    followers,
                    online,
                    problem,
                    refusals,
                    OptionalLong.empty(),
                    List.of());
        }

        /** Whether a transaction holds the last stable offset below the high watermark. */
        public boolean isHeldBack() {
            return lastStableOffset.orElse(highWatermark) < highWatermark;
        }

        static Log read(JsonReader in) throws IOException {
            in.object();
            Long logStartOffset = null;
            Long highWatermark = null;
            Long logEndOffset = null;
            Long flushedOffset = null;
            Long sizeBytes = null;
            Integer segments = null;
            List<Follower> followers = List.of();
            Boolean online = null;
            Optional<String> problem = Optional.empty();
            List<Refusals> refusals = List.of();
            OptionalLong lastStableOffset = OptionalLong.empty();
            List<OpenTransaction> openTransactions = List.of();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "logStartOffset" -> logStartOffset = in.int64();
                    case "highWatermark" -> highWatermark = in.int64();
                    case "logEndOffset" -> logEndOffset = in.int64();
                    case "flushedOffset" -> flushedOffset = in.int64();
                    case "sizeBytes" -> sizeBytes = in.int64();
                    case "segments" -> segments = in.int32(0, Integer.MAX_VALUE);
                    case "followers" -> followers = in.list(Follower::read);
                    case "online" -> online = in.bool();
                    case "problem" -> problem = in.optionalString();
                    case "refusals" -> refusals = in.list(Refusals::read);
                    case "lastStableOffset" -> lastStableOffset = in.optionalInt64();
                    case "openTransactions" -> openTransactions = in.list(OpenTransaction::read);
                    default -> in.skip();
                }
            }
            return new Log(
                    in.required("logStartOffset", logStartOffset),
                    in.required("highWatermark", highWatermark),
                    in.required("logEndOffset", logEndOffset),
                    in.required("flushedOffset", flushedOffset),
                    in.required("sizeBytes", sizeBytes),
                    in.required("segments", segments),
                    followers,
                    in.required("online", online),
                    problem,
                    refusals,
                    lastStableOffset,
                    openTransactions);
        }

        void write(JsonWriter out) throws IOException {
            out.field("log");
            out.beginObject();
            out.number("logStartOffset", logStartOffset);
            out.number("highWatermark", highWatermark);
            out.number("logEndOffset", logEndOffset);
            out.number("flushedOffset", flushedOffset);
            out.number("sizeBytes", sizeBytes);
            out.number("segments", segments);
            out.list("followers", followers, Follower::write);
            out.bool("online", online);
            out.stringOrNull("problem", problem);
            out.list("refusals", refusals, Refusals::write);
            out.optional("lastStableOffset", lastStableOffset);
            if (!openTransactions.isEmpty()) {
                out.list("openTransactions", openTransactions, OpenTransaction::write);
            }
            out.endObject();
        }
    }

    /**
     * Requests that were rejected with the same error code.
     *
     * @param code the error code
     * @param count the number of requests
     * @param lastMs the time of the latest rejection, in ms since the epoch
     * @param message the message of the latest rejection
     */
    public record Refusals(String code, long count, long lastMs, String message) {
        static Refusals read(JsonReader in) throws IOException {
            in.object();
            String code = null;
            Long count = null;
            Long lastMs = null;
            String message = "";
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "code" -> code = in.string();
                    case "count" -> count = in.int64();
                    case "lastMs" -> lastMs = in.int64();
                    case "message" -> message = in.string();
                    default -> in.skip();
                }
            }
            return new Refusals(
                    in.required("code", code),
                    in.required("count", count),
                    in.required("lastMs", lastMs),
                    message);
        }

        static void write(JsonWriter out, Refusals element) throws IOException {
            out.beginObject();
            out.string("code", element.code);
            out.number("count", element.count);
            out.number("lastMs", element.lastMs);
            out.string("message", element.message);
            out.endObject();
        }
    }

    /**
     * The leader's view of another replica.
     *
     * @param lag number of records that the replica is not known to have
     * @param sinceCurrentMs the time since the replica was last caught up
     */
    public record Follower(String nodeId, boolean inSync, long lag, long sinceCurrentMs) {
        static Follower read(JsonReader in) throws IOException {
            in.object();
            String nodeId = null;
            Boolean inSync = null;
            Long lag = null;
            long sinceCurrentMs = 0;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "nodeId" -> nodeId = in.string();
                    case "inSync" -> inSync = in.bool();
                    case "lag" -> lag = in.int64();
                    case "sinceCurrentMs" -> sinceCurrentMs = in.int64();
                    default -> in.skip();
                }
            }
            return new Follower(
                    in.required("nodeId", nodeId),
                    in.required("inSync", inSync),
                    in.required("lag", lag),
                    sinceCurrentMs);
        }

        static void write(JsonWriter out, Follower element) throws IOException {
            out.beginObject();
            out.string("nodeId", element.nodeId);
            out.bool("inSync", element.inSync);
            out.number("lag", element.lag);
            out.number("sinceCurrentMs", element.sinceCurrentMs);
            out.endObject();
        }
    }

    /**
     * A transaction that has records in a log and no marker yet.
     *
     * @param sinceMs when the broker wrote its first record, or found it after a crash; ms since
     *     the epoch
     */
    public record OpenTransaction(long producerId, long firstOffset, long sinceMs) {
        static OpenTransaction read(JsonReader in) throws IOException {
            in.object();
            Long producerId = null;
            Long firstOffset = null;
            Long sinceMs = null;
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "producerId" -> producerId = in.int64();
                    case "firstOffset" -> firstOffset = in.int64();
                    case "sinceMs" -> sinceMs = in.int64();
                    default -> in.skip();
                }
            }
            return new OpenTransaction(
                    in.required("producerId", producerId),
                    in.required("firstOffset", firstOffset),
                    in.required("sinceMs", sinceMs));
        }

        static void write(JsonWriter out, OpenTransaction element) throws IOException {
            out.beginObject();
            out.number("producerId", element.producerId);
            out.number("firstOffset", element.firstOffset);
            out.number("sinceMs", element.sinceMs);
            out.endObject();
        }
    }
}
