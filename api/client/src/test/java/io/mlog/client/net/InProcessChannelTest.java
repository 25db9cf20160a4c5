package io.mlog.client.net;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.HostPort;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class InProcessChannelTest {
    private static final HostPort BROKER = new HostPort("127.0.0.1", 1);

    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final CompletableFuture<Channel> accepted = new CompletableFuture<>();
    private final CompletableFuture<Throwable> rejected = new CompletableFuture<>();
    private volatile boolean accepting = true;

    @AfterEach
    void stopTheLoops() {
        loops.shutdownGracefully(0, 0, SECONDS).syncUninterruptibly();
    }

    @Test
    void allBytesArriveInOrderBeforeTheEndOfTheWriter() {
        Channel client = connect().join();
        accepted.join().config().setAutoRead(true);
        Random random = new Random(1);
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        for (int i = 0; i < 300; i++) {
            byte[] bytes = new byte[random.nextInt(1 << random.nextInt(21))];
            random.nextBytes(bytes);
            sent.writeBytes(bytes);
            client.writeAndFlush(Unpooled.wrappedBuffer(bytes));
        }

        client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> client.close());

        accepted.join().closeFuture().syncUninterruptibly();
        assertThat(received.toByteArray()).isEqualTo(sent.toByteArray());
    }

    @Test
    void aWriterWaitsWhileItsPeerDoesNotRead() {
        Channel client = connect().join();
        client.writeAndFlush(Unpooled.wrappedBuffer(new byte[InProcessChannel.WINDOW_BYTES]))
                .syncUninterruptibly();

        ChannelFuture beyond = client.writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));

        runPendingTasks(client);
        runPendingTasks(accepted.join());
        assertThat(beyond.isDone()).isFalse();
        assertThat(received.size()).isZero();

        accepted.join().config().setAutoRead(true);
        beyond.syncUninterruptibly();
    }

    @Test
    void theEndOfAPeerFailsAWaitingWriteAndReleasesItsBytes() {
        Channel client = connect().join();
        ByteBuf large = Unpooled.buffer().writeZero(2 * InProcessChannel.WINDOW_BYTES);
        ChannelFuture write = client.writeAndFlush(large);
        runPendingTasks(client);

        accepted.join().close().syncUninterruptibly();

        client.closeFuture().syncUninterruptibly();
        assertThat(write.awaitUninterruptibly().isSuccess()).isFalse();
        assertThat(large.refCnt()).isZero();
    }

    @Test
    void aClosedPortRejectsTheConnection() {
        accepting = false;

        connect();

        assertThat(rejected.join()).hasMessage("the broker is stopping");
    }

    private static void runPendingTasks(Channel channel) {
        channel.eventLoop().submit(() -> {}).syncUninterruptibly();
    }

    /** The broker's end does not read at first. */
    private CompletableFuture<Channel> connect() {
        var port = new InetSocketAddress(InetAddress.getLoopbackAddress(), BROKER.port());
        var address = new InProcessAddress(port, this::accept);
        CompletableFuture<Channel> opened = new CompletableFuture<>();
        new Connector(
                        loops.next(),
                        NioSocketChannel.class,
                        1,
                        Map.of(BROKER, address),
                        System::nanoTime)
                .open(BROKER, opened::complete, rejected::complete);
        return opened.thenCombine(accepted, (client, _) -> client);
    }

    private boolean accept(Channel channel) {
        if (accepting) {
            channel.config().setAutoRead(false);
            channel.pipeline().addLast(new Receiver());
            loops.register(channel).addListener(_ -> accepted.complete(channel));
        }
        return accepting;
    }

    private final class Receiver extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            received.writeBytes(ByteBufUtil.getBytes(bytes));
        }
    }
}
