package io.mlog.kafka.api;

import io.mlog.core.access.AccessImage;
import io.mlog.model.Operation;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.services.Caller;
import io.mlog.services.WaitingFetch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request until its answer. A second answer is an internal error and is refused; an internal
 * exception before the first one closes the connection and is logged. Any thread.
 */
public final class Call {
    private static final Logger log = LoggerFactory.getLogger(Call.class);

    private final ApiVersionRange api;
    private final short version;
    private final int correlationId;
    private final KafkaConnection connection;
    private final Consumer<KafkaReply> reply;
    private final AccessImage checked;
    private final Caller checkedFor;
    private final AtomicBoolean answered = new AtomicBoolean();
    private String clientId = "";
    private boolean ofBroker;

    /** When the event loop took the request, while that time has yet to be charged; else 0. */
    private volatile long unchargedSinceNanos;

    private WaitingFetch waiting = WaitingFetch.NOT_WAITING;

    public Call(
            ApiVersionRange api,
            short version,
            int correlationId,
            KafkaConnection connection,
            Consumer<KafkaReply> reply) {
        this.api = api;
        this.version = version;
        this.correlationId = correlationId;
        this.connection = connection;
        this.reply = reply;
        this.checked = connection.login().access();
        this.checkedFor = connection.login().caller();
    }

    public short version() {
        return version;
    }

    public KafkaConnection connection() {
        return connection;
    }

    /** Whose request this is. */
    public Caller caller() {
        return connection.login().caller();
    }

    /** The users and ACLs at the arrival of the request. */
    public AccessImage checkedAccess() {
        return checked;
    }

    /** The caller at the arrival of the request. Re-authentication can change the groups. */
    public Caller checkedCaller() {
        return checkedFor;
    }

    /** False, with an audit line, once the user is deleted or the session has expired. */
    public boolean isAuthenticated() {
        return connection.login().refusal(api.api()).isEmpty();
    }

    /** Whether the caller may do that to a topic; a no leaves an audit line. */
    public boolean allowsOnTopic(Operation operation, String topic) {
        return caller().check(operation, ResourceType.TOPIC, topic);
    }

    /**
     * The same for a request that only brokers send, which counts against no quota. Only on the
     * handling thread.
     */
    public boolean allowsAsBroker() {
        ofBroker = caller().checkCluster(Operation.CLUSTER_ACTION);
        return ofBroker;
    }

    /**
     * Counts against the client's quota, with the work so far; returns the answer's throttle time,
     * in ms.
     */
    public int charge(QuotaKey key, long amount) {
        endWork();
        return ofBroker ? 0 : connection.throttle().charge(clientId, key, amount);
    }

    /**
     * From now on the time counts against the client's quota of requests. Only on the handling
     * thread.
     */
    public void beginWork() {
        unchargedSinceNanos = System.nanoTime();
    }

    /** Charges the time since {@link #beginWork}, once. */
    public void endWork() {
        long sinceNanos = unchargedSinceNanos;
        if (sinceNanos != 0) {
            unchargedSinceNanos = 0;
            charge(QuotaKey.REQUEST_PERCENTAGE, System.nanoTime() - sinceNanos);
        }
    }

    /** Sets the client's own name; only on the handling thread. */
    public void clientId(@Nullable String name) {
        clientId = name == null ? "" : name;
    }

    /**
     * Adds the client to the table of clients, unless it is a broker. Only on the handling thread.
     */
    public void identify() {
        if (!PeerFrame.isOfBroker(clientId)
                || !caller().isGrantedOnCluster(Operation.CLUSTER_ACTION)) {
            String software = connection.clientSoftware();
            connection.activity().request(clientId, software.equals("unknown") ? "" : software);
        }
    }

    /**
     * Records the error of a response in the table of clients. {@code topic} is empty if it
     * concerns none.
     */
    public void failed(String topic, short kafkaCode) {
        KafkaErrors.named(kafkaCode)
                .ifPresent(error -> connection.activity().failed(api.api(), topic, error));
    }

    /** The client's own name from the request, empty when there is none. */
    public String clientId() {
        return clientId;
    }

    /** Sets the wait to cancel when the connection closes first; only on the handling thread. */
    public void waitsFor(WaitingFetch fetch) {
        waiting = fetch;
    }

    public WaitingFetch waiting() {
        return waiting;
    }

    /** Answers with {@code response} in the request's version. */
    public void reply(ApiMessage response) {
        deliver(encode(response));
    }

    /** The answer that {@link #reply} would send; the caller owns the records in it. */
    public KafkaReply encode(ApiMessage response) {
        return new KafkaReply.Send(
                api.api(),
                FrameWriter.frame(correlationId, hasFlexibleHeader(), response, version));
    }

    /** Answers with a body that is already encoded. */
    public void replyBody(ByteBuffer body) {
        deliver(
                new KafkaReply.Send(
                        api.api(),
                        List.of(FrameWriter.frame(correlationId, hasFlexibleHeader(), body))));
    }

    private boolean hasFlexibleHeader() {
        return ApiKeys.forId(api.key()).responseHeaderVersion(version) >= 1;
    }

    /** Ends the call without a reply, as the client requested. */
    public void nothing() {
        deliver(new KafkaReply.Nothing(api.api()));
    }

    /**
     * Closes the connection; the log line names the request and the client before {@code reason}.
     */
    public void close(String reason) {
        deliver(
                new KafkaReply.Close(
                        api.api(), describe(api.api(), api.key(), version, connection) + reason));
    }

    public static String describe(
            String api, short key, short version, KafkaConnection connection) {
        return api
                + " (key "
                + key
                + ") version "
                + version
                + " from "
                + connection.remoteAddress()
                + ", client software "
                + connection.clientSoftware()
                + ": ";
    }

    /** Passes on the one answer. */
    public void deliver(KafkaReply answer) {
        if (!answered.compareAndSet(false, true)) {
            throw new IllegalStateException("a second response to one " + api.api() + " request");
        }
        reply.accept(answer);
    }

    /** Runs a step towards the answer; if the step fails, the failure is answered. */
    public void guard(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            broken(e);
        }
    }

    /** Answers when {@code response} completes. */
    public void replyWhen(CompletableFuture<? extends ApiMessage> response) {
        response.whenComplete((message, failure) -> {
            if (failure == null) {
                guard(() -> reply(Objects.requireNonNull(message)));
            } else {
                broken(failure);
            }
        });
    }

    private void broken(Throwable failure) {
        log.error("handling {} version {} failed", api.api(), version, failure);
        if (!answered.get()) {
            close("internal error, see the broker's log: " + failure);
        }
    }
}
