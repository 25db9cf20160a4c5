package io.mlog.broker.net;

import io.mlog.broker.net.frames.FrameReceiveBuffers;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.WriteBufferWaterMark;
import java.util.Optional;

/** Prepares each accepted socket. */
final class ConnectionInitializer extends ChannelInitializer<Channel> {
    private final ListenerContext context;

    private final Optional<GossipDetector.Target> gossip;

    /**
     * @param gossip present for the gossip port
     */
    ConnectionInitializer(ListenerContext context, Optional<GossipDetector.Target> gossip) {
        this.context = context;
        this.gossip = gossip;
    }

    @Override
    protected void initChannel(Channel socket) {
        FrameReceiveBuffers receiveBuffers = new FrameReceiveBuffers(context.metrics().bytesIn);
        int maxReplyBytes = context.limits().maxReplyBytes();
        socket.config()
                .setRecvByteBufAllocator(receiveBuffers)
                .setMessageSizeEstimator(ReplySizes.INSTANCE)
                .setWriteBufferWaterMark(
                        new WriteBufferWaterMark(maxReplyBytes / 2, maxReplyBytes));
        gossip.ifPresent(
                target -> socket.pipeline().addLast(new GossipDetector(target, receiveBuffers)));
        Connection connection = new Connection(context, socket);
        socket.pipeline().addLast(connection, new ProtocolDetector(connection, receiveBuffers));
    }
}
