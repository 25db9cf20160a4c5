package io.mlog.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.WriteBufferWaterMark;

/** Prepares each accepted socket. */
final class ConnectionInitializer extends ChannelInitializer<Channel> {
    private final ListenerContext context;

    ConnectionInitializer(ListenerContext context) {
        this.context = context;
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
        Connection connection = new Connection(context, socket);
        socket.pipeline().addLast(connection, new ProtocolDetector(connection, receiveBuffers));
    }
}
