package io.mlog.rpc;

import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.security.ClientActivity;
import io.mlog.services.security.Login;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One JSON request on its way to its answer. Exactly one of {@link #reply}, {@link #replyLarge} and
 * {@link #replyNothing} is called, once, from any thread.
 */
public interface JsonExchange {
    /**
     * Answers with the payload of one frame: the bytes between position and limit.
     *
     * @param payload called once, on the connection's event loop, or not at all when the connection
     *     is gone; its bytes are copied before the next payload is requested, so all replies can
     *     share one buffer
     */
    void reply(Supplier<ByteBuffer> payload);

    /**
     * Answers with a payload that {@code encoder} writes during this call, outside the heap.
     *
     * @return the size of the payload
     */
    int replyLarge(Consumer<OutputStream> encoder);

    /** False while the responses that clients have not read use up their share of memory. */
    boolean hasRoomForLargeReply();

    /** As {@link #executeLater}, after some milliseconds. */
    void executeAfterPause(Runnable task);

    /** Sends no answer, as acks=0 requires. */
    void replyNothing();

    /**
     * Sets the action that cancels the wait when the connection ends before the answer. Runs it at
     * once when the connection has already ended. An answer given later is dropped.
     */
    void whenAbandoned(Runnable cancel);

    /** Whether the connection has ended before the response was written. */
    boolean isAbandoned();

    /**
     * Runs {@code task} exactly once on the connection's event loop: immediately when called there,
     * otherwise soon. Also when the connection is gone, so that the task can release its resources.
     */
    void execute(Runnable task);

    /**
     * Runs a task on the event loop after what waits there; not at all once the client has gone.
     */
    void executeLater(Runnable task);

    /** The address at which this client reached the broker. */
    HostPort localAddress();

    /** The listener through which the client came; see {@link AdvertisedAddresses}. */
    String listener();

    /** The client's address. */
    HostPort remoteAddress();

    /** The same for all requests of the connection, which closes it at its end. */
    AwaitSlot awaitSlot();

    /** Who the client is. */
    Login login();

    /** Records what the client does. */
    default ClientActivity activity() {
        return ClientActivity.NONE;
    }

    /** Its quotas. */
    Throttle throttle();
}
