package io.mlog.cluster.gossip;

import io.mlog.cluster.gossip.wire.BootIdentity;
import io.mlog.cluster.gossip.wire.GossipTransport;
import io.mlog.core.membership.Member;
import io.mlog.model.HostPort;
import io.scalecube.cluster.Cluster;
import io.scalecube.cluster.ClusterImpl;
import io.scalecube.cluster.ClusterMessageHandler;
import io.scalecube.cluster.membership.MembershipEvent;
import io.scalecube.cluster.metadata.MetadataCodec;
import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.MessageCodec;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * scalecube-cluster, configured. The library has one thread, on which it reports boots to the
 * {@link MemberRegistry}. It is given no seeds: {@link JoinTask} introduces unknown members.
 */
final class ScalecubeGossip {
    private static final Duration START = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(ScalecubeGossip.class);

    /** The library discards late tags, so busy nodes would request them again and again. */
    private static final int LATE_TAGS_FACTOR = 5;

    private final ClusterImpl cluster;

    ScalecubeGossip(
            Member self, GossipTiming timing, GossipTransport transport, MemberRegistry registry) {
        cluster =
                new ClusterImpl()
                        .config(config ->
                                config.memberId(self.id())
                                        .memberAlias(self.nodeId())
                                        .metadata(TagsCodec.encode(self))
                                        .metadataCodec(new Tags())
                                        .metadataTimeout(LATE_TAGS_FACTOR * timing.tagsTimeoutMs()))
                        .transport(config ->
                                config.transportFactory(ours -> transport)
                                        .messageCodec(new NoCodec()))
                        .failureDetector(config ->
                                config.pingInterval(timing.pingIntervalMs())
                                        .pingTimeout(timing.pingTimeoutMs())
                                        .pingReqMembers(2))
                        .gossip(config ->
                                config.gossipInterval(timing.gossipIntervalMs())
                                        .gossipFanout(3)
                                        .gossipRepeatMult(3))
                        .membership(config ->
                                config.syncInterval(timing.syncIntervalMs())
                                        .suspicionMult(timing.suspicionMult())
                                        .namespace(GossipTransport.NAMESPACE))
                        .handler(started -> new Events(registry));
    }

    /** Blocks for a moment. */
    void start() {
        Cluster started = cluster.start().block(START);
        if (started == null) {
            throw new IllegalStateException("the gossip library did not start");
        }
    }

    /** Completes when most other members have probably received the new tags. */
    @SuppressWarnings("NullAway") // Reactor returns a future of @Nullable Void.
    CompletableFuture<Void> describe(byte[] tags) {
        CompletableFuture<Void> spread = cluster.updateMetadata(tags).toFuture();
        spread.exceptionally(e -> {
            LOG.debug("gossip tags could not be sent", e);
            return null;
        });
        return spread;
    }

    /** Says goodbye and stops. */
    @SuppressWarnings("NullAway") // Reactor returns a future of @Nullable Void.
    CompletableFuture<Void> leave() {
        cluster.shutdown();
        return cluster.onShutdown().toFuture();
    }

    /**
     * Stops without waiting. The library always sends a goodbye, so the caller must close the
     * transport first if none is to be sent.
     */
    void stop() {
        cluster.shutdown();
    }

    private record Events(MemberRegistry registry) implements ClusterMessageHandler {
        @Override
        public void onMembershipEvent(MembershipEvent event) {
            BootIdentity boot =
                    BootIdentity.parse(
                            event.member().id(), HostPort.parse(event.member().address()));
            switch (event.type()) {
                case ADDED, UPDATED -> {
                    // A boot without tags said goodbye before it had described itself.
                    if (event.newMetadata() != null) {
                        registry.present(boot, bytes(event.newMetadata()));
                    }
                }
                case LEAVING -> registry.left(boot);
                case REMOVED -> registry.gone(boot);
            }
        }

        private static byte[] bytes(ByteBuffer tags) {
            byte[] bytes = new byte[tags.remaining()];
            tags.duplicate().get(bytes);
            return bytes;
        }
    }

    /** Passes tags through as bytes. */
    private static final class Tags implements MetadataCodec {
        @Override
        public Object deserialize(ByteBuffer buffer) {
            throw new IllegalStateException("the gossip library must not decode tags");
        }

        @Override
        public ByteBuffer serialize(Object tags) {
            return ByteBuffer.wrap((byte[]) tags);
        }
    }

    /** Replaces the library's codec, which deserialises any Java object. */
    private static final class NoCodec implements MessageCodec {
        @Override
        public Message deserialize(InputStream in) {
            throw new IllegalStateException("the gossip library must not decode messages");
        }

        @Override
        public void serialize(Message message, OutputStream out) {
            throw new IllegalStateException("the gossip library must not encode messages");
        }
    }
}
