package example;

import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Produces a bill for every order. */
public final class Billing {
    private Billing() {}

    public static JobClient start(StreamExecutionEnvironment flink, String brokers)
            throws Exception {
        KafkaSource<String> orders =
                KafkaSource.<String>builder()
                        .setBootstrapServers(brokers)
                        .setTopics("orders")
                        .setGroupId("billing")
                        .setValueOnlyDeserializer(new SimpleStringSchema())
                        .build();
        KafkaSink<String> bills =
                KafkaSink.<String>builder()
                        .setBootstrapServers(brokers)
                        .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
                        .setRecordSerializer(
                                KafkaRecordSerializationSchema.builder()
                                        .setTopic("bills")
                                        .setValueSerializationSchema(new SimpleStringSchema())
                                        .build())
                        .build();
        flink.enableCheckpointing(1000);
        flink.fromSource(orders, WatermarkStrategy.noWatermarks(), "orders")
                .map(order -> "bill for " + order)
                .sinkTo(bills);
        return flink.executeAsync("billing");
    }
}
