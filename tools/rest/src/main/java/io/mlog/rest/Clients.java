package io.mlog.rest;

import io.mlog.admin.ClientPool;
import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.http.HttpSender;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The record routes' clients in the {@link ClientPool}, with their frame limits and memory. Any
 * thread.
 */
final class Clients {
    private final ClientPool pool;
    private final RestMemory memory;

    /** One caller's use of its clients. */
    final class Session {
        private final HttpSender caller;
        private final ClientPool.Entry clients;
        private boolean large;

        private Session(HttpSender caller, ClientPool.Entry clients) {
            this.caller = caller;
            this.clients = clients;
        }

        HttpSender caller() {
            return caller;
        }

        AdminClient admin() {
            return client("requests", memory.maxFrameBytes());
        }

        /**
         * The client for fetching. Its low frame limit bounds the memory of a fetch, which {@code
         * max.message.bytes} does not do for compressed batches.
         */
        AdminClient reader() {
            return client("reader", memory.readFrameBytes());
        }

        private AdminClient client(String name, int maxFrameBytes) {
            try {
                return clients.client(name, maxFrameBytes);
            } catch (MlogException stopping) {
                throw Problem.of(stopping);
            }
        }

        /**
         * Runs work that fetches records and uses them. A response above the reader's frame limit
         * fails all fetches on its connection. Each is then repeated on a connection of its own,
         * with the memory for a large record.
         */
        <T> T fetching(Function<AdminClient, T> work) {
            try {
                return work.apply(reader());
            } catch (Problem problem) {
                if (!problem.exceedsFrame()) {
                    throw problem;
                }
            }
            return fetchingLarge(work);
        }

        /** Runs work that fetches a record which is known to exceed the reader's frame limit. */
        <T> T fetchingLarge(Function<AdminClient, T> work) {
            return withLargeRecord(() -> fetchingAlone(work));
        }

        /** Runs work with the memory for one large record. Calls may be nested. */
        <T> T withLargeRecord(Supplier<T> work) {
            if (large) {
                return work.get();
            }
            large = true;
            try {
                return memory.forLargeRead(
                        caller,
                        () -> {
                            // The responses of those that had the memory before may still be
                            // unread.
                            RestMemory.awaitRoomForRecords(caller);
                            return work.get();
                        });
            } finally {
                large = false;
            }
        }

        private <T> T fetchingAlone(Function<AdminClient, T> work) {
            try (AdminClient own = clients.newClient(memory.maxFrameBytes())) {
                return work.apply(own);
            } catch (Problem problem) {
                throw problem.exceedsFrame()
                        ? new Problem(
                                500,
                                ErrorCode.MESSAGE_TOO_LARGE,
                                "a record is too large to be read over HTTP with this broker's heap: use a Kafka client, or raise MLOG_HEAP")
                        : problem;
            }
        }
    }

    Clients(ClientPool pool, RestMemory memory) {
        this.pool = pool;
        this.memory = memory;
    }

    /** Runs blocking work with the caller's client. */
    <T> T with(HttpSender caller, Function<Session, T> work) {
        try {
            return pool.with(
                    ClientPool.Lane.RECORDS,
                    caller,
                    entry -> work.apply(new Session(caller, entry)));
        } catch (MlogException failure) {
            throw Problem.of(failure);
        }
    }

    /** The same for a request's own work, which also waits for the memory of a request. */
    <T> T forRequest(HttpSender caller, Function<Session, T> work) {
        return memory.forRequest(caller, () -> with(caller, work));
    }

    /** A new client with the broker's own permissions, which the caller closes. */
    AdminClient connectAsBroker() {
        return pool.connectAsBroker(memory.maxFrameBytes());
    }
}
