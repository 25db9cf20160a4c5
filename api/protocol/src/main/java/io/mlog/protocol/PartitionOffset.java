package io.mlog.protocol;

import io.mlog.model.TopicPartition;
import java.io.IOException;

/**
 * A consumer's position in a partition.
 *
 * @param offset the next offset to read
 */
public record PartitionOffset(String topic, int partition, long offset) {
    public PartitionOffset {
        Range.check("partition", partition, 0, Integer.MAX_VALUE);
        Range.check("offset", offset, 0, Long.MAX_VALUE);
    }

    /** Its partition. */
    public TopicPartition topicPartition() {
        return new TopicPartition(topic, partition);
    }

    static void write(JsonWriter out, PartitionOffset element) throws IOException {
        out.beginObject();
        out.string("topic", element.topic);
        out.number("partition", element.partition);
        out.number("offset", element.offset);
        out.endObject();
    }

    static PartitionOffset read(JsonReader in) throws IOException {
        String topic = null;
        int partition = 0;
        Long offset = null;
        in.object();
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            switch (field) {
                case "topic" -> topic = in.string();
                case "partition" -> partition = in.int32(0, Integer.MAX_VALUE);
                case "offset" -> offset = in.int64();
                default -> in.skip();
            }
        }
        return new PartitionOffset(
                in.required("topic", topic), partition, in.required("offset", offset));
    }
}
