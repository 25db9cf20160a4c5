package io.mlog.kafka.api;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;

/** The envelope of a request that this broker sends to another, and of its answer. No state. */
public final class PeerFrame {
    private static final int LENGTH_BYTES = 4;

    private PeerFrame() {}

    /** Whether this is the client ID of a request between the brokers of one cluster. */
    static boolean isOfBroker(String clientId) {
        return switch (clientId) {
            case "mlog-node", "mlog-replica", "mlog-shares", "mlog-transactions" -> true;
            default -> false;
        };
    }

    /** A complete frame, its length included; the caller owns it. */
    public static ByteBuffer request(
            String clientId, int correlationId, ApiMessage body, short version) {
        short headerVersion = ApiKeys.forId(body.apiKey()).requestHeaderVersion(version);
        RequestHeaderData header =
                new RequestHeaderData()
                        .setRequestApiKey(body.apiKey())
                        .setRequestApiVersion(version)
                        .setCorrelationId(correlationId)
                        .setClientId(clientId);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        body.addSize(size, cache, version);
        ByteBuffer frame = ByteBuffer.allocate(LENGTH_BYTES + size.totalSize());
        frame.putInt(size.totalSize());
        ByteBufferAccessor writer = new ByteBufferAccessor(frame);
        header.write(writer, cache, headerVersion);
        body.write(writer, cache, version);
        return frame.flip();
    }

    /** The body of the answer to that request; throws any unchecked exception for another frame. */
    public static Readable answer(ApiKeys api, short version, int correlationId, ByteBuffer frame) {
        int most = KafkaLimits.DEFAULTS.maxElements();
        Readable reader =
                new RequestReader(frame, KafkaLimits.DEFAULTS.maxStructureBytes(), most, most);
        int answered =
                new ResponseHeaderData(reader, api.responseHeaderVersion(version)).correlationId();
        if (answered != correlationId) {
            throw new IllegalArgumentException(
                    "the response has correlation id %d, expected %d"
                            .formatted(answered, correlationId));
        }
        return reader;
    }
}
