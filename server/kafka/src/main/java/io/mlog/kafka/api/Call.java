package io.mlog.kafka.api;

import io.mlog.core.access.AccessImage;
import io.mlog.model.Operation;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.services.records.WaitingFetch;
import io.mlog.services.security.Caller;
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
 * The context of one Kafka request, from its arrival to its response. A second response is an
 * internal error and throws. An internal exception before the response is logged and closes the
 * connection. Any thread may respond.
 */
public final class Call {
    private static final Logger log = LoggerFactory.getLogger(Call.class);

    private final ApiVersionRange api;
    private final short version;
    private final int correlationId;
    private final KafkaConnection connection;
    private final Consumer<KafkaReply> reply;
    private final AccessImage checkedAccess;
    private final Caller checkedCaller;
    private final AtomicBoolean responded = new AtomicBoolean();
    private String clientId = "";
    private boolean fromBroker;

    /**
     * When the event loop began the request, or 0 if no time remains to be charged to the quota.
     */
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
        this.checkedAccess = connection.login().access();
        this.checkedCaller = connection.login().caller();
    }

    public short version() {
        return version;
    }

    public KafkaConnection connection() {
        return connection;
    }

    /** The authenticated sender of the request. */
    public Caller caller() {
        return connection.login().caller();
    }

    /** The users and ACLs at the arrival of the request. */
    public AccessImage checkedAccess() {
        return checkedAccess;
    }

    /** The caller at the arrival of the request. Re-authentication can change the groups. */
    public Caller checkedCaller() {
        return checkedCaller;
    }

    /**
     * Returns false, and writes an audit line, if the user was deleted or the session has expired.
     */
    public boolean isAuthenticated() {
        return connection.login().refusal(api.api()).isEmpty();
    }

    /** Whether the caller is authorized for the operation on a topic. A denial is audited. */
    public boolean allowsOnTopic(Operation operation, String topic) {
        return caller().check(operation, ResourceType.TOPIC, topic);
    }

    /**
     * Authorizes a request that only brokers send; a denial is audited. An authorized request
     * counts against no quota. Call it only on the handling thread.
     */
    public boolean allowsAsBroker() {
        fromBroker = caller().checkCluster(Operation.CLUSTER_ACTION);
        return fromBroker;
    }

    /**
     * Charges {@code amount}, and the handling time so far, to the client's quotas. Returns the
     * throttle time of the response in milliseconds.
     */
    public int charge(QuotaKey key, long amount) {
        endWork();
        return fromBroker ? 0 : connection.throttle().charge(clientId, key, amount);
    }

    /** Starts measuring time for the client's request quota. Only on the handling thread. */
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

    /** Sets the client ID. Only on the handling thread. */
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
     * Records the error of a response in the table of clients. {@code topic} is empty if the error
     * concerns no topic.
     */
    public void failed(String topic, short kafkaCode) {
        KafkaErrors.named(kafkaCode)
                .ifPresent(error -> connection.activity().failed(api.api(), topic, error));
    }

    /** The client ID from the request header; empty if there is none. */
    public String clientId() {
        return clientId;
    }

    /**
     * Sets the waiting fetch to cancel if the connection closes before the response. Only on the
     * handling thread.
     */
    public void waitsFor(WaitingFetch fetch) {
        waiting = fetch;
    }

    public WaitingFetch waiting() {
        return waiting;
    }

    /** Sends {@code response} in the request's version. */
    public void reply(ApiMessage response) {
        deliver(encode(response));
    }

    /** Encodes the reply that {@link #reply} would send. The caller owns the records in it. */
    public KafkaReply encode(ApiMessage response) {
        return new KafkaReply.Send(
                api.api(),
                FrameWriter.frame(correlationId, hasFlexibleHeader(), response, version));
    }

    /** Responds with a body that is already encoded. */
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
    public void completeWithoutResponse() {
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

    /** Delivers the reply. Throws if the request already has one. */
    public void deliver(KafkaReply response) {
        if (!responded.compareAndSet(false, true)) {
            throw new IllegalStateException("a second response to one " + api.api() + " request");
        }
        reply.accept(response);
    }

    /**
     * Runs a step of the handler. If the step throws, the failure is logged, and the connection is
     * closed unless the response was already delivered.
     */
    public void guard(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            handleFailure(e);
        }
    }

    /** Responds when {@code response} completes. */
    public void replyWhen(CompletableFuture<? extends ApiMessage> response) {
        response.whenComplete((message, failure) -> {
            if (failure == null) {
                guard(() -> reply(Objects.requireNonNull(message)));
            } else {
                handleFailure(failure);
            }
        });
    }

    private void handleFailure(Throwable failure) {
        log.error("handling {} version {} failed", api.api(), version, failure);
        if (!responded.get()) {
            close("internal error, see the broker's log: " + failure);
        }
    }
}
