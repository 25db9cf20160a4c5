package io.mlog.schemas.log;

import io.mlog.schemas.state.RegistryState;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps the IDs in the cluster metadata in step with the topic, and detects lost schemas. A topic
 * loses its newest records first, so one ID for each context is enough. A lost ID stays recorded
 * until it is imported or given up. Owned by the registry's thread.
 */
final class RecordedIds {
    private final RegistryLog log;
    private final Worker worker;
    private final RegistryState state;

    private Map<String, Integer> expected = Map.of();
    private boolean reserving;
    private boolean storing;
    private volatile Map<String, Integer> lost = Map.of();

    RecordedIds(RegistryLog log, Worker worker, RegistryState state) {
        this.log = log;
        this.worker = worker;
        this.state = state;
    }

    /** By context, the highest lost ID. Any thread. */
    Map<String, Integer> lost() {
        return lost;
    }

    /** A read need not contain a schema that is recorded while it runs. */
    void beforeRead() {
        expected = log.storedIds();
    }

    /** The state is current. A failed update of the metadata is repeated after the next read. */
    void afterRead() {
        reserve();
        if (state.isPartial()) {
            return;
        }
        Map<String, Integer> missing = new HashMap<>(expected);
        missing.entrySet().removeIf(each -> state.accountsFor(each.getKey(), each.getValue()));
        lost = Map.copyOf(missing);
        if (!storing && log.leads() && expected.equals(log.storedIds())) {
            store();
        }
    }

    /** Reserves the IDs that an earlier release, a mirror or another registry has written. */
    private void reserve() {
        Map<String, Integer> missing = new HashMap<>();
        for (String context : state.markedContexts()) {
            if (state.highestId(context) > log.highestReserved(context)) {
                missing.put(context, state.highestId(context));
            }
        }
        if (!reserving && !missing.isEmpty()) {
            reserving = true;
            worker.whenDone(log.reserve(missing), (_, _) -> reserving = false);
        }
    }

    private void store() {
        Map<String, Integer> next = new HashMap<>();
        state.contexts()
                .forEach(context -> next.put(context, state.schemas(context).getLast().id()));
        next.putAll(lost);
        if (!next.equals(expected)) {
            storing = true;
            worker.whenDone(log.setStoredIds(next), (_, _) -> storing = false);
        }
    }
}
