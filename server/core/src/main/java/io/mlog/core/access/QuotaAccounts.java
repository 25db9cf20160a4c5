package io.mlog.core.access;

import java.util.LinkedHashMap;

/**
 * What clients have used of their quotas: a token bucket for each, kept as the time at which all
 * use so far is paid for. A changed quota begins a new account. One thread at a time.
 */
public final class QuotaAccounts {
    /** So much of a quota may be used at once. */
    static final long BURST_MS = 1000;

    /** Longer pauses would end in clients' time-outs; what is not served of one stays owed. */
    static final int MAX_PAUSE_MS = 20_000;

    /** Beyond it the account that was used longest ago is forgotten. */
    static final int MAX_ACCOUNTS = 10_000;

    private static final long MAX_DEBT_MS = 600_000;

    private final LinkedHashMap<Quota, Double> paidAtMs = new LinkedHashMap<>();

    /** Counts a use, and returns for how many ms the client is to pause. */
    public int charge(Quota quota, long amount, long nowMs) {
        double now = (double) nowMs;
        double owedMs = Math.max(0, paidAtMs.getOrDefault(quota, now) - now);
        double debtMs = Math.min(MAX_DEBT_MS, owedMs + amount * 1000.0 / quota.perSecond());
        paidAtMs.putLast(quota, now + debtMs);
        if (paidAtMs.size() > MAX_ACCOUNTS) {
            paidAtMs.pollFirstEntry();
        }
        return Math.clamp((long) debtMs - BURST_MS, 0, MAX_PAUSE_MS);
    }
}
