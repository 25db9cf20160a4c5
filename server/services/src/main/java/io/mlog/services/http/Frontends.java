package io.mlog.services.http;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.Timer;
import io.mlog.services.runtime.Workers;
import java.util.function.BooleanSupplier;

/**
 * The HTTP handlers that the program around a broker adds to its ports. They are clients of the
 * brokers, and each is created on first use. Any thread; only {@link #close} blocks.
 */
public interface Frontends extends AutoCloseable {
    /**
     * What the frontends get from the broker.
     *
     * @param mayHaveSchemas false if the registry is off or has no topic yet; unlike a request, it
     *     does not start the registry
     */
    record Context(
            Pages.Network network,
            MemoryBudget memory,
            Workers workers,
            Timer timer,
            BooleanSupplier mayHaveSchemas) {
        /** For a broker whose registry may have schemas. */
        public Context(Pages.Network network, MemoryBudget memory, Workers workers, Timer timer) {
            this(network, memory, workers, timer, () -> true);
        }
    }

    /** Creates the frontends for their first request. */
    interface Factory {
        Frontends create(Context broker);
    }

    /** The web console. */
    Pages console();

    /** The handler of the {@link RecordApi}. */
    HttpRoutes.Handler records();

    @Override
    void close();
}
