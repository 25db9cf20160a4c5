package io.mlog.links.sync;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.features.FeatureContext;
import io.mlog.features.client.Lane;
import io.mlog.features.client.Route;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupRequest;
import io.mlog.services.groups.GroupService;
import io.mlog.services.records.CommittedReader;
import java.nio.ByteBuffer;
import java.util.Collection;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** The group coordinators of this cluster. */
record LocalCoordinators(FeatureContext context, GroupService groups) implements Coordinators {
    private static final Lane LANE = Lane.kafka("link-groups", "mlog-link-peers", 8 << 20);
    private static final GroupCaller CALLER = new GroupCaller(LocalLeaders.CLIENT_ID, "127.0.0.1");

    @Override
    public Collection<Integer> brokers() {
        return context.log().image().topic(InternalTopics.CONSUMER_OFFSETS).stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(PartitionImage::leader)
                .distinct()
                .toList();
    }

    @Override
    public int coordinatorOf(String group) {
        return CommittedReader.await(groups.coordinatorOf(group), LocalLeaders.TIMEOUT_MS);
    }

    @Override
    public boolean fetchesInBatches(int broker) {
        return true;
    }

    @Override
    public <R extends AbstractResponse> R send(
            int broker, AbstractRequest.Builder<?> builder, Class<R> type) {
        AbstractRequest request = builder.build();
        if (broker == context.self().brokerId()) {
            ByteBuffer body =
                    CommittedReader.await(
                            groups.handle(
                                    new GroupRequest(
                                            request.apiKey().id,
                                            request.version(),
                                            request.serialize().buffer(),
                                            CALLER)),
                            LocalLeaders.TIMEOUT_MS);
            return type.cast(
                    AbstractResponse.parseResponse(
                            request.apiKey(), new ByteBufferAccessor(body), request.version()));
        }
        BrokerImage other = context.log().image().brokers().get(broker);
        if (other == null) {
            throw new MlogException(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "a partition of %s has no leader in this cluster"
                            .formatted(InternalTopics.CONSUMER_OFFSETS));
        }
        return type.cast(
                LocalLeaders.exchange(context, LANE, Route.to(other.rpcAddress()), request));
    }

    @Override
    public String toString() {
        return "this cluster";
    }
}
