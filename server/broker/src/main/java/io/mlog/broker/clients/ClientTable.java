package io.mlog.broker.clients;

import io.mlog.model.ErrorCode;
import io.mlog.model.Principals;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.security.Caller;
import io.mlog.services.security.ClientActivity;
import io.mlog.services.security.ClientReport;
import io.mlog.services.security.ClientReport.Identity;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The clients of this broker, including those that have left within the last hour. The table
 * borrows its memory. When it is full, the clients that have left make room, and then new
 * connections stay unlisted.
 *
 * <p>The table is guarded by its monitor, which a request takes only for a new client or topic.
 */
public final class ClientTable {
    static final int MAX_BYTES = 8 << 20;
    static final long KEPT_MS = 3_600_000;
    private static final int MAX_NAME_CHARS = 200;

    /** {@code Retry} is not used, because this is a rate limit that each request checks. */
    private static final long RETRY_MS = 10_000;

    private final MemoryBudget memory;
    private final LongSupplier nowMs;
    private final InstantSource clock;
    private final Map<Identity, ClientEntry> entries = new HashMap<>();

    /** The entries without a connection, in the order in which they lost it. */
    private final Set<ClientEntry> departed = new LinkedHashSet<>();

    private long bytes;
    private int unlisted;

    /** {@code nowMs} is a monotonic clock. */
    public ClientTable(MemoryBudget memory, LongSupplier nowMs, InstantSource clock) {
        this.memory = memory;
        this.nowMs = nowMs;
        this.clock = clock;
        memory.onShortage(MemoryKind.CLIENTS, this::shrink);
    }

    /** The activity of a new connection, which the caller closes. */
    public Connection connection(Supplier<Caller> caller, String host) {
        return new Connection(caller, host);
    }

    public synchronized ClientReport report() {
        long now = nowMs.getAsLong();
        expire(now);
        long toEpochMs = clock.millis() - now;
        return new ClientReport(
                entries.values().stream().map(each -> each.report(now, toEpochMs)).toList(),
                unlisted);
    }

    private synchronized @Nullable ClientEntry join(Identity identity, long now) {
        expire(now);
        ClientEntry entry = entries.get(identity);
        if (entry == null) {
            entry = new ClientEntry(identity);
            if (!reserve(entry.bytes)) {
                unlisted++;
                return null;
            }
            entries.put(identity, entry);
        }
        departed.remove(entry);
        entry.connections++;
        return entry;
    }

    private synchronized void leave(@Nullable ClientEntry entry, long now) {
        if (entry == null) {
            unlisted--;
        } else if (--entry.connections == 0 && !entry.evicted) {
            entry.leftMs = now;
            departed.add(entry);
        }
    }

    private synchronized void addTopic(ClientEntry entry, String topic) {
        int more = ClientEntry.TOPIC_BYTES + topic.length();
        boolean fits =
                entry.connections > 0 && !entry.evicted && entry.wants(topic) && reserve(more);
        entry.bytes += fits ? more : 0;
        entry.addTopic(topic, fits);
    }

    private boolean reserve(int more) {
        while (bytes + more > MAX_BYTES || !memory.tryAdd(MemoryKind.CLIENTS, more)) {
            if (departed.isEmpty()) {
                return false;
            }
            evict(departed.iterator().next());
        }
        bytes += more;
        return true;
    }

    private void expire(long now) {
        while (!departed.isEmpty() && now - departed.iterator().next().leftMs > KEPT_MS) {
            evict(departed.iterator().next());
        }
    }

    private synchronized void shrink() {
        while (memory.exceedsLimit(MemoryKind.CLIENTS) && !entries.isEmpty()) {
            evict((departed.isEmpty() ? entries.values() : departed).iterator().next());
        }
    }

    private void evict(ClientEntry entry) {
        entries.remove(entry.identity);
        departed.remove(entry);
        entry.evict();
        bytes -= entry.bytes;
        memory.add(MemoryKind.CLIENTS, -entry.bytes);
    }

    static String truncate(String text) {
        return text.length() <= MAX_NAME_CHARS ? text : text.substring(0, MAX_NAME_CHARS);
    }

    /**
     * One connection. Its event loop calls {@link #request} and {@link #close}, and any thread the
     * other methods.
     */
    public final class Connection implements ClientActivity {
        private final Supplier<Caller> caller;
        private final String peerHost;
        private volatile @Nullable ClientEntry entry;

        /** The time of the last request, which saves each result a reading of the clock. */
        private volatile long requestMs;

        private @Nullable Caller joinedAs;
        private String clientId = "";
        private String library = "";
        private long joinedMs;
        private boolean closed;

        private Connection(Supplier<Caller> caller, String peerHost) {
            this.caller = caller;
            this.peerHost = peerHost;
        }

        @Override
        @SuppressWarnings(
                "ReferenceEquality") // A connection keeps its caller until it authenticates again.
        public void request(String id, String software) {
            Caller who = caller.get();
            if (closed || who.principal().equals(Principals.NODE)) {
                return;
            }
            long now = nowMs.getAsLong();
            requestMs = now;
            ClientEntry present = entry;
            boolean retries = present == null ? now - joinedMs >= RETRY_MS : present.evicted;
            if (who != joinedAs
                    || retries
                    || !software.equals(library)
                    || !truncate(id).equals(clientId)) {
                leaveEntry(now);
                joinedAs = who;
                joinedMs = now;
                clientId = truncate(id);
                library = software;
                present =
                        join(
                                new Identity(
                                        who.principal(),
                                        who.host().isEmpty() ? peerHost : who.host(),
                                        clientId,
                                        library),
                                now);
                entry = present;
            }
            if (present != null) {
                present.seenMs = now;
            }
        }

        @Override
        public void produced(String topic, long sizeBytes) {
            count(topic, sizeBytes, true);
        }

        @Override
        public void consumed(String topic, long sizeBytes) {
            count(topic, sizeBytes, false);
        }

        private void count(String topic, long sizeBytes, boolean produced) {
            ClientEntry present = entry;
            if (present != null && !present.count(topic, sizeBytes, produced, requestMs)) {
                addTopic(present, topic);
                present.count(topic, sizeBytes, produced, requestMs);
            }
        }

        @Override
        public void throttled() {
            ClientEntry present = entry;
            if (present != null) {
                present.throttled(nowMs.getAsLong());
            }
        }

        @Override
        public void failed(String request, String topic, ErrorCode error) {
            ClientEntry present = entry;
            if (present != null) {
                present.failed(
                        new ClientReport.Failure(
                                error, request, truncate(topic), nowMs.getAsLong()));
            }
        }

        /** Idempotent. */
        public void close() {
            closed = true;
            leaveEntry(nowMs.getAsLong());
        }

        private void leaveEntry(long now) {
            if (joinedAs != null) {
                leave(entry, now);
                joinedAs = null;
            }
        }
    }
}
