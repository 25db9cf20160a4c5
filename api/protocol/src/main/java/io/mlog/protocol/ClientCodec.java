package io.mlog.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import io.mlog.model.MlogException;
import io.mlog.records.Codec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Encodes the requests and decodes the responses of one client connection, with records in {@link
 * BatchFrame}s if the broker supports them. Owned by the connection's thread.
 *
 * <p>Requests offer batch frames in a JSON field, which a broker of release 0.4.0 ignores. A newer
 * broker confirms the offer in its response, and responds for that purpose even with {@code acks}
 * 0. Until then, records are sent in the documented JSON form. The result is valid for one
 * connection only, because the broker can be rolled back.
 *
 * @hidden For mlog's own modules.
 */
public final class ClientCodec {
    private static final BatchEncoder ENCODER = new BatchEncoder(Frame.LENGTH_CEILING);

    private boolean confirmed;

    /**
     * Writes the payload of a frame; {@code out} is not closed.
     *
     * @throws MlogException RECORD_LIST_TOO_LARGE if no frame can hold the records
     * @throws IOException as {@code out} throws it
     */
    public void encode(long id, RpcRequest<?> request, OutputStream out) throws IOException {
        if (confirmed && request instanceof ProduceBatch.Request produce && fitsABatch(produce)) {
            encodeBatch(id, produce, out);
            return;
        }
        try (JsonGenerator generator = Json.FACTORY.createGenerator(out)) {
            JsonWriter fields = Json.begin(generator, OptionalLong.of(id), request);
            // The broker keeps no state, so each fetch repeats the offer.
            if (!confirmed
                    || request instanceof FetchBatch.Request
                    || request instanceof ShareFetch.Request) {
                fields.bool(BatchFrame.OFFER_FIELD, true);
            }
            fields.endObject();
        }
    }

    /** As {@link ResponseCodec#decode(byte[], int, int)}. */
    public ResponseCodec.Decoded decode(byte[] array, int offset, int length) {
        return ResponseCodec.decode(array, offset, length, () -> confirmed = true);
    }

    /** Reads the whole of {@code payload}. */
    public ResponseCodec.Decoded decode(byte[] payload) {
        return decode(payload, 0, payload.length);
    }

    /** The broker reads no record of a batch, so it can timestamp only all records or none. */
    private static boolean fitsABatch(ProduceBatch.Request request) {
        boolean brokerTime = hasBrokerTime(request);
        for (NewRecord record : request.records()) {
            if (record.timestampMs().isEmpty() != brokerTime) {
                return false;
            }
        }
        return request.partition().isPresent();
    }

    private static boolean hasBrokerTime(ProduceBatch.Request request) {
        return request.records().getFirst().timestampMs().isEmpty();
    }

    private static void encodeBatch(long id, ProduceBatch.Request request, OutputStream out)
            throws IOException {
        ByteBuffer batch = ENCODER.batch(request.records(), Codec.NONE, request.stamp(), 0);
        BatchFrame.write(
                _ -> {
                    try (JsonGenerator generator = Json.FACTORY.createGenerator(out)) {
                        JsonWriter fields = new JsonWriter(generator);
                        fields.beginObject();
                        fields.number("id", id);
                        fields.string("type", request.type());
                        request.writeTarget(fields, Optional.empty());
                        fields.bool(BatchFrame.BROKER_TIME_FIELD, hasBrokerTime(request));
                        fields.endObject();
                    }
                },
                List.of(batch),
                out);
    }
}
