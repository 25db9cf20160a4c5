package io.mlog.broker.net;

import io.mlog.rpc.JsonService;
import java.util.Optional;

/**
 * Whether requests are served yet. Opened once; any thread.
 *
 * <p>Before that a special service answers JSON requests with NOT_READY. Kafka connections are not
 * read, since their protocol has no such error.
 */
final class ReadyGate {
    private final JsonService beforeReady;
    private volatile Optional<RequestServices> services = Optional.empty();

    ReadyGate(JsonService beforeReady) {
        this.beforeReady = beforeReady;
    }

    void open(RequestServices with) {
        services = Optional.of(with);
    }

    boolean isOpen() {
        return services.isPresent();
    }

    JsonService json() {
        return services.map(RequestServices::json).orElse(beforeReady);
    }

    KafkaService kafka() {
        return services.orElseThrow(() -> new IllegalStateException("the gate is closed")).kafka();
    }
}
