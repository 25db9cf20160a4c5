package io.mlog.protocol;

import io.mlog.model.Acks;
import io.mlog.model.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Appends one record. An unknown topic is created if {@code auto-create-topics} allows it. */
public final class Produce {
    /** The default timeout of a request with {@code acks} 2, in ms. */
    public static final int DEFAULT_TIMEOUT_MS = 30_000;

    private Produce() {}

    /**
     * The request. With {@code acks} 0 the broker sends no response, even on error.
     *
     * @param topic created with the defaults when it is unknown and the broker allows it
     * @param record the record; in the JSON, its fields are at the top level of the request
     * @param partition empty: chosen by the key's hash, or sticky without a key
     * @param acks which replicas to wait for; NONE, LEADER, ALL are 0, 1, 2 in the JSON
     * @param timeoutMs with ALL: how long to wait for the replicas, 0 to a day
     * @param stamp makes the request idempotent; {@code partition} must then be given
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.Topic(Operation.WRITE)
    public record Request(
            String topic,
            NewRecord record,
            OptionalInt partition,
            Acks acks,
            int timeoutMs,
            Optional<ProducerStamp> stamp)
            implements RpcRequest<Response> {
        public Request {
            Objects.requireNonNull(topic);
            Objects.requireNonNull(record);
            Target.check(partition, timeoutMs, stamp);
        }

        @Override
        public void writeFields(JsonWriter out) throws IOException {
            out.string("topic", topic);
            record.writeFields(out);
            new Target(partition, acks, timeoutMs, stamp).write(out);
        }

        @Codec
        static Request read(JsonReader in) throws IOException {
            String topic = null;
            Bytes key = null;
            ValueField value = new ValueField();
            List<RecordHeader> headers = List.of();
            OptionalLong timestampMs = OptionalLong.empty();
            Target.Fields target = new Target.Fields();
            for (String field = in.nextField(); field != null; field = in.nextField()) {
                switch (field) {
                    case "topic" -> topic = in.string();
                    case "key" -> key = in.bytesOrNull();
                    case "value" -> value.base64(in);
                    case "text" -> value.text(in);
                    case "headers" -> headers = RecordHeader.readList(in);
                    case "timestampMs" -> timestampMs = in.timestampMs();
                    default -> target.read(field, in);
                }
            }
            Target found = target.target(in);
            return new Request(
                    in.required("topic", topic),
                    new NewRecord(key, value.required(in), headers, timestampMs),
                    found.partition(),
                    found.acks(),
                    found.timeoutMs(),
                    found.stamp());
        }
    }

    /**
     * The partition and offset of the record.
     *
     * @param timestampMs the record's timestamp, ms since the epoch
     * @param duplicate whether an earlier record had the same {@code mlog.id}; {@code offset} and
     *     {@code timestampMs} are then those of the earlier record
     */
    public record Response(
            @Default int partition,
            long offset,
            @Default("-1") long timestampMs,
            @OmitDefault boolean duplicate)
            implements RpcResponse {
        /** The response for a record that was stored. */
        public Response(int partition, long offset, long timestampMs) {
            this(partition, offset, timestampMs, false);
        }
    }
}
