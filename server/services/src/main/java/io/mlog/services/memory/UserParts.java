package io.mlog.services.memory;

import io.mlog.model.Principals;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How much of one limit each user holds, so that one user cannot take it from the others. The unit
 * is that of the limit.
 *
 * <p>A limit on state that cannot be evicted has a reserve, of which a user gets no more than that
 * user leaves free: half for the first, a quarter for the second. Other state is evicted from the
 * user who has the most.
 *
 * <p>Any thread; guarded by its monitor. Nothing is stored, so a restart or failover divides the
 * rest of a reserve again.
 */
public final class UserParts {
    private final Map<String, Long> held = new HashMap<>();
    private final Map<Item, Claim> claims = new HashMap<>();
    private long total;

    private record Item(String principal, Object key) {}

    private record Claim(long amount, LongSupplier size) {}

    /** Whether the principal is authenticated. Other clients get nothing of a reserve. */
    public static boolean isUser(String principal) {
        return !principal.equals(Principals.ANONYMOUS);
    }

    /** The error message of a limit, completed for a user whom the reserve did not admit. */
    public static String rejection(String principal, String message) {
        return isUser(principal)
                ? message
                        + "; "
                        + principal
                        + " has reached its part, and the rest is reserved for other users"
                : message;
    }

    /** Whether the user may take that amount while {@code free} is left. Counts nothing. */
    public boolean admits(String principal, long amount, long free) {
        return admits(principal, amount, free, Long.MAX_VALUE);
    }

    /** The same if, in addition, all users together may hold only {@code reserve}. */
    public synchronized boolean admits(String principal, long amount, long free, long reserve) {
        if (!isUser(principal)) {
            return false;
        }
        shrinkClaims();
        return heldBy(principal) + amount <= Math.min(free, reserve - total) - amount;
    }

    /** Counts an amount that was taken or, if negative, released. */
    public synchronized void add(String principal, long amount) {
        if (amount != 0) {
            total += amount;
            held.merge(
                    principal, amount, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Counts an amount until the result is run, which is done once. */
    public Runnable take(String principal, long amount) {
        add(principal, amount);
        return () -> add(principal, -amount);
    }

    /** The same if a reserve of that size admits it; otherwise null. */
    public synchronized @Nullable Runnable tryTake(String principal, long amount, long reserve) {
        return admits(principal, amount, reserve, reserve) ? take(principal, amount) : null;
    }

    /**
     * Counts what a user has added to an item that has no owner, such as a group. The claim shrinks
     * with the item.
     *
     * @param size the item's present size; called by {@link #admits} under the monitor
     */
    public synchronized void claim(String principal, Object item, long amount, LongSupplier size) {
        add(principal, amount);
        claims.merge(
                new Item(principal, item),
                new Claim(amount, size),
                (first, more) -> new Claim(first.amount + more.amount, first.size));
    }

    /** Ends all claims, because the use has fallen below the reserve. */
    public synchronized void dropClaims() {
        claims.forEach((item, claim) -> add(item.principal, -claim.amount));
        claims.clear();
    }

    private void shrinkClaims() {
        claims.replaceAll((item, claim) -> {
            long left = Math.max(0, Math.min(claim.amount, claim.size.getAsLong()));
            add(item.principal, left - claim.amount);
            return left == claim.amount ? claim : new Claim(left, claim.size);
        });
        claims.values().removeIf(claim -> claim.amount == 0);
    }

    /** The principal that holds the most, unless this one would hold as much with that amount. */
    public synchronized Optional<String> largerThan(String principal, long amount) {
        return largest().filter(other -> heldBy(other) > heldBy(principal) + Math.max(0, amount));
    }

    /** The principal that holds the most. */
    public synchronized Optional<String> largest() {
        return held.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    /** What all principals hold. */
    public synchronized long total() {
        return total;
    }

    private long heldBy(String principal) {
        return held.getOrDefault(principal, 0L);
    }
}
