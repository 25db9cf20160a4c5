package io.mlog.cluster.gossip;

import io.mlog.model.HostPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which addresses this node introduces itself to, and when: to its peers until they are
 * members, and to members that went away until they are back, for a day. Without this, two halves
 * of a cluster that have both dropped the other would never meet again. Each address is tried at
 * growing intervals, at most {@link #LONGEST_ALONE_MS} while there is no other member, then {@link
 * #LONGEST_MS}. In the first {@link #EAGER_MS} even peers that have answered are asked again: when
 * many nodes start at once, a peer knows few of them at first. In that time, only {@link
 * #EAGER_PEERS} peers get an introduction again although the last one has not failed. Any thread;
 * callers pass the time, which begins at 0.
 */
final class JoinSchedule {
    static final long EAGER_MS = 3_000;
    static final int EAGER_PEERS = 2;

    /** {@code Retry} is not used, because the cluster module cannot depend on services. */
    static final long FIRST_MS = 100;

    static final long LONGEST_ALONE_MS = 2_000;
    static final long LONGEST_MS = 5_000;
    static final long FORGOTTEN_MS = 24 * 3600 * 1000L;
    static final long SILENCE_MS = 3_000;
    static final int MOST_FORMER = 64;

    private final Map<HostPort, Acquaintance> byAddress = new LinkedHashMap<>();

    JoinSchedule(Collection<HostPort> peers) {
        peers.forEach(peer -> byAddress.put(peer, new Acquaintance("", 0)));
    }

    /** A member went away: it may come back at the same address. */
    synchronized void wentAway(String nodeId, HostPort address, long nowMs) {
        List<HostPort> former = former();
        if (former.size() >= MOST_FORMER) {
            byAddress.remove(former.getFirst());
        }
        byAddress
                .computeIfAbsent(address, unknown -> new Acquaintance(nodeId, nowMs))
                .startAgain(nowMs);
    }

    /** A node is present: its former addresses are dropped. */
    synchronized void isThere(String nodeId) {
        byAddress.values().removeIf(each -> each.nodeId.equals(nodeId));
    }

    /** This node itself listens at that address. */
    synchronized void isSelf(HostPort address) {
        byAddress.remove(address);
    }

    /** Whether this node was given no peer other than itself. */
    synchronized boolean hasNoPeers() {
        return byAddress.values().stream().noneMatch(Acquaintance::isPeer);
    }

    synchronized boolean isPeer(HostPort address) {
        Acquaintance known = byAddress.get(address);
        return known != null && known.isPeer();
    }

    /** How many introductions in a row could not be delivered to that address. */
    synchronized int failures(HostPort address) {
        Acquaintance known = byAddress.get(address);
        return known == null ? 0 : known.failures;
    }

    /** Returns the addresses to contact now and marks them as tried. */
    synchronized List<HostPort> due(long nowMs, Collection<HostPort> present) {
        List<HostPort> due = new ArrayList<>();
        byAddress.values().removeIf(each -> each.isForgotten(nowMs));
        List<HostPort> repeated = new ArrayList<>();
        byAddress.forEach((address, each) -> {
            if (present.contains(address) && nowMs >= EAGER_MS) {
                each.rest(nowMs);
            } else if (each.nextMs <= nowMs) {
                if (nowMs < EAGER_MS && each.isIntroduced()) {
                    repeated.add(address);
                } else {
                    due.add(address);
                }
                each.tried(nowMs, present.isEmpty() ? LONGEST_ALONE_MS : LONGEST_MS);
            }
        });
        repeated.stream().limit(EAGER_PEERS).forEach(due::add);
        return due;
    }

    /** Time until the next address may be due. */
    synchronized long waitMs(long nowMs) {
        return byAddress.values().stream().mapToLong(each -> each.nextMs - nowMs).min().stream()
                .map(wait -> Math.clamp(wait, 10, LONGEST_MS))
                .findFirst()
                .orElse(LONGEST_MS);
    }

    /** The introduction was delivered. */
    synchronized void delivered(HostPort address, long nowMs) {
        Acquaintance known = byAddress.get(address);
        if (known != null) {
            known.failures = 0;
            known.silentSinceMs = known.silentSinceMs < 0 ? nowMs : known.silentSinceMs;
        }
    }

    /** The introduction could not be delivered. */
    synchronized void undelivered(HostPort address) {
        Acquaintance known = byAddress.get(address);
        if (known != null) {
            known.failures++;
            known.silentSinceMs = -1;
        }
    }

    /** The node at that address refused the introduction. */
    synchronized void refused(HostPort address) {
        Acquaintance known = byAddress.get(address);
        if (known != null) {
            known.silentSinceMs = -1;
        }
    }

    /**
     * An introduction was answered; the answer may come from another address than the one
     * contacted.
     */
    synchronized void answered() {
        byAddress.values().forEach(each -> each.silentSinceMs = -1);
    }

    /** Peers to which introductions are delivered, but whose answers do not arrive. */
    synchronized List<HostPort> silent(long nowMs) {
        return byAddress.entrySet().stream()
                .filter(each -> each.getValue().isPeer() && each.getValue().isSilent(nowMs))
                .map(Map.Entry::getKey)
                .toList();
    }

    private List<HostPort> former() {
        return byAddress.entrySet().stream()
                .filter(each -> !each.getValue().isPeer())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static final class Acquaintance {
        /** Empty for a peer from the configuration. */
        private final String nodeId;

        private final long sinceMs;
        private long nextMs;
        private long pauseMs = FIRST_MS;
        private int failures;
        private long silentSinceMs = -1;

        Acquaintance(String nodeId, long nowMs) {
            this.nodeId = nodeId;
            this.sinceMs = nowMs;
            this.nextMs = nowMs;
        }

        boolean isPeer() {
            return nodeId.isEmpty();
        }

        boolean isIntroduced() {
            return isPeer() && pauseMs > FIRST_MS && failures == 0;
        }

        boolean isForgotten(long nowMs) {
            return !isPeer() && nowMs - sinceMs >= FORGOTTEN_MS;
        }

        boolean isSilent(long nowMs) {
            return silentSinceMs >= 0 && nowMs - silentSinceMs >= SILENCE_MS;
        }

        void startAgain(long nowMs) {
            pauseMs = 2 * FIRST_MS;
            nextMs = nowMs + FIRST_MS;
        }

        void rest(long nowMs) {
            failures = 0;
            silentSinceMs = -1;
            nextMs = nowMs + LONGEST_MS;
        }

        void tried(long nowMs, long longestMs) {
            nextMs = nowMs + pauseMs;
            pauseMs = Math.min(2 * pauseMs, longestMs);
        }
    }
}
