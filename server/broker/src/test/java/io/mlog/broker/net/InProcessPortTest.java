package io.mlog.broker.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.net.BrokerConnection;
import io.mlog.client.net.Connector;
import io.mlog.client.net.Failure;
import io.mlog.model.HostPort;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class InProcessPortTest {
    /** No socket can connect to this address. */
    private static final HostPort BROKER = new HostPort("127.0.0.1", 0);

    private final ListenerFixture broker = ListenerFixture.serving();
    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Connector connector =
            new Connector(
                    loops.next(),
                    NioSocketChannel.class,
                    1,
                    Map.of(BROKER, broker.listener.inProcess()),
                    System::nanoTime);
    private final BrokerConnection<byte[]> connection =
            new BrokerConnection<>(
                    connector, BROKER, new Frames(), BrokerConnection.Order.SEQUENTIAL, 60_000);

    /** Owned by the client's event loop. */
    private boolean ended;

    InProcessPortTest() throws IOException {}

    @AfterEach
    void close() {
        broker.close();
        loops.shutdownGracefully(0, 0, SECONDS).syncUninterruptibly();
    }

    @Test
    void aConnectionCountsAndHasThePortsAddress() {
        assertThat(send("where").join()).asString(UTF_8).endsWith("127.0.0.1:" + broker.port());

        assertThat(broker.listener.connections()).isOne();
    }

    @Test
    void recordsThatExceedTheWindowArriveWhole() {
        byte[] records = new byte[3_000_001];
        new Random(1).nextBytes(records);
        broker.services.slice = FakeSlice.inMemory(records);

        byte[] response = send("slice").join();

        assertThat(response).hasSize(Integer.BYTES + records.length).endsWith(records);
    }

    @Test
    void theEndOfTheListenerFailsAPendingRequest() {
        send("echo").join();
        CompletableFuture<byte[]> pending = send("hold forever");

        broker.close();

        assertThatThrownBy(pending::join).hasMessageContaining("CLOSED");
    }

    @Test
    void aRetiredListenerAcceptsNoConnection() {
        broker.listener.retire();

        assertThatThrownBy(send("echo")::join).hasMessageContaining("UNREACHABLE");
    }

    @Test
    void theOwnerOfAnIdleConnectionLearnsOfItsEndBeforeAnyOtherTaskRuns() {
        send("echo").join();

        var endedAtOnce =
                CompletableFuture.supplyAsync(
                        () -> {
                            connection.close(Failure.of(Failure.Kind.CLOSED, "idle"));
                            return ended;
                        },
                        connector.loop());

        assertThat(endedAtOnce.join()).isTrue();
    }

    private CompletableFuture<byte[]> send(String text) {
        var request = new TextRequest(text.getBytes(UTF_8), new CompletableFuture<>());
        connector.execute(() -> connection.send(request, 30_000));
        return request.response;
    }

    private record TextRequest(byte[] text, CompletableFuture<byte[]> response)
            implements BrokerConnection.Request<byte[]> {
        @Override
        public ByteBuf encode(long id, ByteBufAllocator allocator) {
            return allocator
                    .buffer()
                    .writeInt(Short.BYTES + text.length)
                    .writeShort(0)
                    .writeBytes(text);
        }

        @Override
        public void received(byte[] payload) {
            response.complete(payload);
        }

        @Override
        public void failed(Failure failure, boolean written) {
            response.completeExceptionally(new IOException(failure.toString()));
        }
    }

    private final class Frames implements BrokerConnection.Protocol<byte[]> {
        @Override
        public Optional<SslHandler> tls(Channel channel) {
            return Optional.empty();
        }

        @Override
        public ChannelHandler responses(Channel channel) {
            return new LengthFieldBasedFrameDecoder(1 << 22, 0, 4, 0, 4) {
                @Override
                protected ByteBuf extractFrame(
                        ChannelHandlerContext context, ByteBuf bytes, int index, int length) {
                    connection.received(ByteBufUtil.getBytes(bytes, index, length));
                    return context.alloc().buffer(0);
                }
            };
        }

        @Override
        public CompletableFuture<?> authenticate() {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public void ended() {
            ended = true;
        }
    }
}
