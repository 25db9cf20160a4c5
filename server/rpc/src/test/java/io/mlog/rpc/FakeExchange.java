package io.mlog.rpc;

import io.mlog.fixtures.FakeSecurity;
import io.mlog.model.HostPort;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.security.Login;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A client connection without a socket. Tasks run on the calling thread. */
abstract class FakeExchange implements JsonExchange {
    final Queue<Runnable> paused = new ArrayDeque<>();
    final FakeSecurity security = new FakeSecurity();
    boolean hasRoom = true;
    private final AwaitSlot awaitSlot = new AwaitSlot();
    private Runnable abandon = () -> {};
    private volatile boolean disconnected;

    /** Takes the payload of one response. */
    abstract void received(byte[] payload);

    /** Abandons the last request that began to wait. */
    void disconnect() {
        disconnected = true;
        paused.clear();
        abandon.run();
    }

    @Override
    public void reply(Supplier<ByteBuffer> payload) {
        ByteBuffer buffer = payload.get();
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        received(bytes);
    }

    @Override
    public int replyLarge(Consumer<OutputStream> encoder) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        encoder.accept(out);
        reply(() -> ByteBuffer.wrap(out.toByteArray()));
        return out.size();
    }

    @Override
    public boolean hasRoomForLargeReply() {
        return hasRoom;
    }

    @Override
    public void executeAfterPause(Runnable task) {
        paused.add(task);
    }

    @Override
    public void whenAbandoned(Runnable cancel) {
        abandon = cancel;
    }

    @Override
    public boolean isAbandoned() {
        return disconnected;
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public void executeLater(Runnable task) {
        task.run();
    }

    @Override
    public HostPort localAddress() {
        return new HostPort("127.0.0.1", 9094);
    }

    @Override
    public String listener() {
        return "";
    }

    @Override
    public HostPort remoteAddress() {
        return localAddress();
    }

    @Override
    public AwaitSlot awaitSlot() {
        return awaitSlot;
    }

    @Override
    public Login login() {
        return security;
    }

    @Override
    public Throttle throttle() {
        return security;
    }
}
