package io.mlog.tiering.write;

import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.RemoteLog.Version;
import io.mlog.storage.remote.Extent;
import io.mlog.tiering.objects.Keys;
import io.mlog.tiering.write.FoundObjects.Found;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The data objects that a lost manifest or page has listed. A chain is a run of adjacent objects
 * that covers the offsets exactly. It is accepted only if it also has the committed number of
 * bytes, which a chain with an object of another history almost never has. Does no I/O.
 *
 * @param objects in the order of their offsets
 * @param rivals the objects of other chains, any of which may be the committed one
 */
record ObjectChain(List<Found> objects, List<Found> rivals) {
    private static final Comparator<Found> BY_VERSION =
            Comparator.<Found>comparingInt(each -> each.version().leaderEpoch())
                    .thenComparingInt(each -> each.version().sequence());

    /**
     * What the metadata or the manifest still says about the objects.
     *
     * @param committed the version of the committed manifest
     * @param oldest the first object, if that is also the first one of the remote log. It may begin
     *     before or end below {@code from}.
     * @param maxTimestampMs an upper bound, like {@code uploadedMs}
     */
    record Wanted(
            boolean isManifest,
            Version committed,
            RemoteLog.@Nullable Oldest oldest,
            long from,
            long end,
            long bytes,
            long maxTimestampMs,
            long uploadedMs) {

        boolean isFirst(Extent object) {
            return oldest == null
                    ? object.base() == from
                    : object.base() <= from
                            && object.end() == oldest.end()
                            && object.bytes() == oldest.bytes();
        }
    }

    /** Of several chains, takes the one with the newest objects. */
    static ObjectChain of(FoundObjects found, Wanted wanted) throws NoChainException {
        List<Found> all = new ArrayList<>(found.intact());
        all.sort(Comparator.comparingLong(each -> each.extent().base()));
        Map<Long, Found> byEnd = new HashMap<>();
        Comparator<Found> preference =
                Comparator.<Found, Boolean>comparing(
                                each -> each.version().equals(wanted.committed()))
                        .thenComparing(BY_VERSION);
        for (Found each : reachable(all, wanted, it -> found.mayBeCommitted(it.version()))) {
            byEnd.merge(
                    each.extent().end(),
                    each,
                    (one, other) -> preference.compare(one, other) >= 0 ? one : other);
        }
        if (!byEnd.containsKey(wanted.end())) {
            throw incomplete(found, wanted, byEnd.keySet());
        }
        List<Found> chain = new ArrayList<>();
        for (Found each = byEnd.get(wanted.end());
                each != null;
                each = wanted.isFirst(each.extent()) ? null : byEnd.get(each.extent().base())) {
            chain.add(each);
        }
        Collections.reverse(chain);
        check(chain, found, wanted);
        return new ObjectChain(chain, rivals(reachable(all, wanted, _ -> true), chain, wanted));
    }

    /** The first objects and those that continue them, from a list in the order of base offsets. */
    private static List<Found> reachable(List<Found> all, Wanted wanted, Predicate<Found> usable) {
        Set<Long> ends = new HashSet<>();
        List<Found> reached = new ArrayList<>();
        for (Found each : all) {
            Extent object = each.extent();
            if ((wanted.isFirst(object) || ends.contains(object.base())) && usable.test(each)) {
                ends.add(object.end());
                reached.add(each);
            }
        }
        return reached;
    }

    private static List<Found> rivals(List<Found> reachable, List<Found> chain, Wanted wanted) {
        Set<Found> chosen = new HashSet<>(chain);
        Set<Long> continued = new HashSet<>(Set.of(wanted.end()));
        List<Found> rivals = new ArrayList<>();
        for (int at = reachable.size() - 1; at >= 0; at--) {
            Found each = reachable.get(at);
            if (continued.contains(each.extent().end())) {
                continued.add(each.extent().base());
                if (!chosen.contains(each)) {
                    rivals.add(each);
                }
            }
        }
        return rivals;
    }

    private static void check(List<Found> chain, FoundObjects found, Wanted wanted)
            throws NoChainException {
        for (String name : found.corrupt()) {
            if (Keys.baseOfData(name) >= chain.getFirst().extent().base()) {
                throw new NoChainException("the data object " + name + " has a corrupt footer");
            }
        }
        long bytes = chain.stream().mapToLong(each -> each.extent().bytes()).sum();
        if (bytes != wanted.bytes()) {
            throw new NoChainException(
                    "the data objects have %d bytes of batches, but %d were committed"
                            .formatted(bytes, wanted.bytes()));
        }
        for (Found each : chain) {
            if (each.extent().maxTimestampMs() > wanted.maxTimestampMs()) {
                throw new NoChainException(
                        "the data object %s has a later timestamp than any committed record"
                                .formatted(each.extent().name()));
            }
        }
    }

    private static NoChainException incomplete(FoundObjects found, Wanted wanted, Set<Long> ends) {
        if (found.corrupt().isEmpty()
                && found.intact().stream().allMatch(each -> each.extent().end() <= wanted.from())) {
            return new NoChainException("they are missing too", found.nextBase());
        }
        long offset =
                ends.stream()
                        .filter(end -> end < wanted.end())
                        .max(Long::compare)
                        .orElse(wanted.from());
        return new NoChainException(
                "the data object with offset %d is missing or corrupt too".formatted(offset));
    }
}
