package io.mlog.systemtests.harness;

import java.io.Closeable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.consumer.internals.events.ApplicationEventHandler;
import org.apache.kafka.clients.consumer.internals.events.ShareFetchEvent;
import org.jspecify.annotations.Nullable;

/**
 * Sits between a share consumer or a KIP-848 consumer and its network client. It reports the
 * consumer's requests and responses, and can silence the consumer as if its process had been
 * killed.
 *
 * <p>The consumer's API offers neither: it fetches in the background, and always leaves the group
 * when it is closed. A TCP proxy could not read the requests under TLS. The tap is therefore
 * installed by reflection, which fails at once if a new client version renames one of the fields.
 */
public final class ClientTap implements InvocationHandler {
    private static final List<String> PATH =
            List.of(
                    "delegate",
                    "applicationEventHandler",
                    "networkThread",
                    "networkClientDelegate");

    /** Keeps the network thread from spinning during an outage. I/O still ends a poll at once. */
    private static final long LEAST_POLL_MS = 20;

    private static final long SILENT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final KafkaClient client;
    private final Observer traffic;
    private volatile boolean silent;

    /** Is called on the consumer's network thread. */
    public interface Observer {
        default void sending(ClientRequest request) {}

        default void received(ClientResponse response) {}

        default void closed() {}
    }

    private ClientTap(KafkaClient client, Observer traffic) {
        this.client = client;
        this.traffic = traffic;
    }

    /** Call this before the consumer subscribes. */
    public static ClientTap install(Closeable consumer, Observer traffic)
            throws ReflectiveOperationException {
        Object owner = follow(consumer, PATH);
        Field field = field(owner, "client");
        ClientTap tap = new ClientTap((KafkaClient) field.get(owner), traffic);
        Class<?>[] types = {KafkaClient.class};
        field.set(owner, Proxy.newProxyInstance(KafkaClient.class.getClassLoader(), types, tap));
        return tap;
    }

    /**
     * Makes the consumer fetch although it has buffered records. A poll has this effect if a
     * response arrives just after the poll has found the buffer empty.
     */
    static void requestFetch(ShareConsumer<?, ?> consumer) throws ReflectiveOperationException {
        Object handler = follow(consumer, List.of("delegate", "applicationEventHandler"));
        ((ApplicationEventHandler) handler).add(new ShareFetchEvent(Map.of()));
    }

    private static Object follow(Object consumer, List<String> fields)
            throws ReflectiveOperationException {
        Object owner = consumer;
        for (String name : fields) {
            owner = field(owner, name).get(owner);
        }
        return owner;
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Nothing is sent or received from now on. The sockets stay open until the consumer closes. */
    public void silence() {
        silent = true;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
            throws Throwable {
        switch (method.getName()) {
            case "poll" -> {
                return poll((long) arguments[0], (long) arguments[1]);
            }
            case "send" -> {
                if (silent) {
                    return null;
                }
                traffic.sending((ClientRequest) arguments[0]);
            }
            case "close" -> {
                if (method.getParameterCount() == 0) {
                    traffic.closed();
                }
            }
            default -> {}
        }
        try {
            return method.invoke(client, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private List<ClientResponse> poll(long timeoutMs, long nowMs) {
        if (silent) {
            LockSupport.parkNanos(SILENT_POLL_NANOS);
            return List.of();
        }
        List<ClientResponse> responses = client.poll(Math.max(timeoutMs, LEAST_POLL_MS), nowMs);
        responses.forEach(traffic::received);
        return responses;
    }
}
