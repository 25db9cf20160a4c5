package io.mlog.broker.replica;

import io.mlog.broker.net.peer.NetworkBrokerClient;
import io.mlog.broker.net.peer.PeerPipeline;
import io.mlog.client.net.Failure;
import io.mlog.features.client.Lane;
import io.mlog.kafka.records.ReplicaFetchCodec;
import io.mlog.kafka.records.ReplicaFetchCodec.MalformedAnswerException;
import io.mlog.model.HostPort;
import io.mlog.services.replication.ReplicaFetchCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends Kafka Fetch requests to one leader. Records are appended directly from the receive buffer.
 * Owner: the event loop of the pipeline.
 *
 * @param graceMs how much longer than a request's maximum wait time the leader may be silent
 */
record KafkaReplicaLink(PeerPipeline pipeline, long graceMs) implements ReplicaLink {
    static ReplicaTransport transport(NetworkBrokerClient client, Lane lane, long graceMs) {
        Function<HostPort, PeerPipeline> pipelines = client.pipelines(lane);
        return leader -> new KafkaReplicaLink(pipelines.apply(leader.address()), graceMs);
    }

    @Override
    public void fetch(ReplicaFetchCommand command, Consumer<FetchOutcome> done) {
        pipeline.send(new Fetch(command, done), command.maxWaitMs() + graceMs);
    }

    @Override
    public void execute(Runnable task) {
        pipeline.execute(task);
    }

    @Override
    public void close() {
        pipeline.close();
    }

    private record Fetch(ReplicaFetchCommand command, Consumer<FetchOutcome> done)
            implements PeerPipeline.Request {
        @Override
        public ByteBuffer encode(int correlationId) {
            return ReplicaFetchCodec.request(correlationId, command);
        }

        @Override
        public void received(int correlationId, ByteBuffer payload) throws IOException {
            try {
                done.accept(new FetchOutcome.Answered(ReplicaFetchCodec.answer(payload)));
            } catch (MalformedAnswerException e) {
                throw new IOException(e.reason(), e);
            }
        }

        @Override
        public void failed(Failure.Kind kind, String reason) {
            FetchOutcome.Cause cause =
                    switch (kind) {
                        case UNREACHABLE, TLS, REJECTED, CLOSED -> FetchOutcome.Cause.UNREACHABLE;
                        case SILENT -> FetchOutcome.Cause.SILENT;
                        case MALFORMED -> FetchOutcome.Cause.MALFORMED;
                    };
            done.accept(new FetchOutcome.Lost(cause, reason));
        }
    }
}
