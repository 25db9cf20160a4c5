package io.mlog.groups.memory;

import io.mlog.groups.OffsetsTopic;
import io.mlog.model.TopicPartition;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.LegacyOffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.LegacyOffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.jspecify.annotations.Nullable;

/**
 * The heap that the groups of one partition of the offsets topic take, from one load until the
 * leadership ends. It follows every record, and counts what admitted requests have reserved. Any
 * thread; guarded by its monitor, which a caller holds to make several calls atomic.
 *
 * <p>A partition that does not fit into memory is loaded in part: the ledger then knows groups that
 * the coordinator does not have.
 */
public final class PartitionLedger {
    /** The producer id of a record that is in no transaction. */
    public static final long NO_TRANSACTION = -1;

    private static final long EXPIRY_INTERVAL_MS = 1_000;

    /** Beyond its usual size one group may take this fraction of the reserve for members. */
    private static final int GROUPS_SHARING_RESERVE = 8;

    /**
     * The size of each reserve for authenticated users. That for new state ends at 110 % of the
     * limit, because one user's members can fill 100 %. That for existing groups ends at 120 %,
     * which a load still has room for.
     */
    private static final int USER_RESERVE_PERCENT = 10;

    private final UserParts growingUsers = new UserParts();
    private final UserParts continuingUsers = new UserParts();
    private final MemoryBudget budget;
    private final LongSupplier nowMs;
    private final Map<String, GroupAccount> accounts = new HashMap<>();
    private final Map<Long, Set<GroupAccount>> transactions = new HashMap<>();
    private final Set<GroupAccount> withUnrecordedMembers = new HashSet<>();

    /** As if every group were loaded. */
    private long totalBytes;

    private long residentBytes;
    private long reportedBytes;
    private int unloadedGroups;
    private long largestLoadableBytes;
    private long knownLimitBytes = -1;

    /** Where the reserve for existing groups begins. */
    private long reserveFromBytes;

    private long lastExpiryMs;
    private boolean serving;

    PartitionLedger(MemoryBudget budget, LongSupplier nowMs) {
        this.budget = budget;
        this.nowMs = nowMs;
        lastExpiryMs = nowMs.getAsLong();
    }

    // ---- records

    /** Counts a record that was read from the log or appended to it. */
    public synchronized void apply(
            long logOffset, long atMs, long producerId, CoordinatorRecord record, int valueBytes) {
        ApiMessage key = record.key();
        ApiMessage value = record.value() == null ? null : record.value().message();
        String group = RecordKeys.group(key);
        if (group == null || (value == null && !accounts.containsKey(group))) {
            return;
        }
        GroupAccount account = account(group, logOffset);
        subtract(account);
        account.lastWriteMs = atMs;
        account.recorded |= value != null;
        switch (key) {
            case OffsetCommitKey at ->
                    offset(account, producerId, at.topic(), at.partition(), value);
            case LegacyOffsetCommitKey at ->
                    offset(account, producerId, at.topic(), at.partition(), value);
            default -> {
                account.members().apply(group, key, value, valueBytes);
                account.dropEmptyMembers();
                if (!serving) {
                    account.usualMemberBytes =
                            Math.max(account.usualMemberBytes, account.memberBytes());
                }
            }
        }
        if (key instanceof ShareGroupStatePartitionMetadataKey) {
            account.sharePartitions =
                    value instanceof ShareGroupStatePartitionMetadataValue listed
                            ? new SharePartitions(group, listed)
                            : SharePartitions.NONE;
        }
        account.recorded &= value != null || !RecordKeys.isOfGroup(key);
        addOrForget(account);
    }

    private void offset(
            GroupAccount account,
            long producerId,
            String topic,
            int partition,
            @Nullable ApiMessage value) {
        if (value == null) {
            account.delete(topic, partition);
            return;
        }
        long metadataBytes =
                HeapCosts.metadata(
                        value instanceof LegacyOffsetCommitValue legacy
                                ? legacy.metadata()
                                : ((OffsetCommitValue) value).metadata());
        if (producerId == NO_TRANSACTION) {
            account.commit(topic, partition, metadataBytes);
        } else {
            account.stage(producerId, topic, partition, metadataBytes);
            transactions.computeIfAbsent(producerId, _ -> new HashSet<>()).add(account);
        }
    }

    /** Counts the marker of a transaction. */
    public synchronized void endTransaction(long producerId, boolean commit) {
        for (GroupAccount account : transactions.getOrDefault(producerId, Set.of())) {
            if (isPresent(account)) {
                change(account, () -> account.endTransaction(producerId, commit));
            }
        }
        transactions.remove(producerId);
    }

    // ---- loading

    /**
     * Chooses the groups to load, after all records were counted: first those that clients asked
     * for, then those with members, then the most recently written.
     */
    synchronized void select(long roomBytes, long leastRoomBytes, Set<String> wanted) {
        List<GroupAccount> ranked = new ArrayList<>(accounts.values());
        ranked.forEach(account -> change(account, () -> account.loaded = false));
        ranked.sort(
                Comparator.<GroupAccount, Boolean>comparing(each -> wanted.contains(each.name))
                        .thenComparing(GroupAccount::hasMembers)
                        .thenComparingLong(each -> each.lastWriteMs)
                        .reversed());
        long mostBytes = Math.max(roomBytes, residentBytes + leastRoomBytes);
        largestLoadableBytes = mostBytes - residentBytes;
        for (GroupAccount account : ranked) {
            if (residentBytes - account.residentBytes() + account.bytes() <= mostBytes) {
                change(account, () -> account.loaded = true);
            }
        }
    }

    /** Whether the record belongs to a group that exists and was chosen to be loaded. */
    public synchronized boolean isSelected(long logOffset, ApiMessage key) {
        GroupAccount account = accounts.get(RecordKeys.group(key));
        return account != null && account.loaded && logOffset >= account.firstLogOffset;
    }

    /** The load has ended: from now on the budget counts this partition. */
    synchronized void open() {
        serving = true;
        follow(limitBytes());
        report();
    }

    synchronized void close() {
        serving = false;
        report();
    }

    // ---- admission

    /** What a partition may hold, so that the smallest broker can lead all of them. */
    public long limitBytes() {
        return budget.admissionBytes(MemoryKind.GROUPS) / OffsetsTopic.PARTITIONS;
    }

    /** Existing groups keep a reserve even in a partition that is beyond the limit. */
    private void follow(long limitBytes) {
        if (limitBytes != knownLimitBytes) {
            knownLimitBytes = limitBytes;
            reserveFromBytes =
                    residentBytes > limitBytes ? residentBytes : Growth.LARGER_GROUP.of(limitBytes);
        }
    }

    /** Whether state of that kind and size fits. */
    private boolean fits(Growth growth, long bytes) {
        expireMembers();
        long limit = limitBytes();
        follow(limit);
        return switch (growth) {
            case NEW_GROUP, LARGER_GROUP -> totalBytes + bytes <= growth.of(limit);
            case EXISTING_OFFSET, RETURNING_MEMBER ->
                    residentBytes + bytes
                            <= reserveFromBytes + growth.of(limit) - Growth.LARGER_GROUP.of(limit);
        };
    }

    /** The kind of growth when the group's members take so much more. */
    public synchronized Growth growthOfMembers(String group, long bytes) {
        GroupAccount account = accounts.get(group);
        if (account == null) {
            return Growth.NEW_GROUP;
        }
        long after = account.memberBytes() + account.reservedMemberBytes + bytes;
        if (fits(Growth.LARGER_GROUP, bytes)) {
            account.usualMemberBytes = Math.max(account.usualMemberBytes, after);
        }
        long reserve = limitBytes() - Growth.LARGER_GROUP.of(limitBytes());
        // Members that were killed are counted until their sessions end, beside their successors.
        return after <= 2 * account.usualMemberBytes + reserve / GROUPS_SHARING_RESERVE
                ? Growth.RETURNING_MEMBER
                : Growth.LARGER_GROUP;
    }

    /** Counts bytes until the result is run, which is done once. Null if they do not fit. */
    public synchronized @Nullable Runnable reserve(
            String principal, String group, Growth growth, long bytes) {
        return reserve(principal, group, growth, bytes, null);
    }

    /** The same for members of that group. */
    public synchronized @Nullable Runnable reserveForMembers(
            String principal, String group, Growth growth, long bytes) {
        return reserve(principal, group, growth, bytes, accounts.get(group));
    }

    private @Nullable Runnable reserve(
            String principal,
            String group,
            Growth growth,
            long bytes,
            @Nullable GroupAccount members) {
        if (fits(growth, bytes)) {
            if (growth == Growth.NEW_GROUP) {
                growingUsers.dropClaims();
                continuingUsers.dropClaims();
            }
            addReserved(members, bytes);
            return () -> addReserved(members, -bytes);
        }
        boolean grows = growth == Growth.NEW_GROUP || growth == Growth.LARGER_GROUP;
        UserParts users = grows ? growingUsers : continuingUsers;
        long reserve = limitBytes() / 100 * USER_RESERVE_PERCENT;
        if (!users.admits(
                principal, bytes, limitBytes() + (grows ? 1 : 2) * reserve - totalBytes, reserve)) {
            return null;
        }
        long before = bytes(group);
        Runnable answered = users.take(principal, bytes);
        addReserved(members, bytes);
        return () -> {
            synchronized (this) {
                users.claim(principal, group, bytes, () -> bytes(group) - before);
                answered.run();
                addReserved(members, -bytes);
            }
        };
    }

    private synchronized void addReserved(@Nullable GroupAccount account, long bytes) {
        totalBytes += bytes;
        residentBytes += bytes;
        if (account != null) {
            account.reservedMemberBytes += bytes;
        }
        report();
    }

    // ---- members that are in no record yet

    /** See {@link MemberAccount#joined}. */
    public synchronized void joined(String group, String memberId, long bytes, int sessionMs) {
        GroupAccount account = account(group, 0);
        change(
                account,
                () -> account.members().joined(memberId, bytes, sessionMs, nowMs.getAsLong()));
        withUnrecordedMembers.add(account);
    }

    /** A member of a classic group has sent a heartbeat. */
    public synchronized void seen(String group, String memberId) {
        GroupAccount account = accounts.get(group);
        if (account != null && account.hasMembers()) {
            account.members().seen(memberId, nowMs.getAsLong());
        }
    }

    /** The coordinator will assign partitions to the group's members that take so much. */
    public synchronized void expectAssignment(String group, long bytes) {
        GroupAccount account = accounts.get(group);
        if (account != null && account.hasMembers()) {
            change(account, () -> account.members().expectAssignment(bytes));
        }
    }

    private void expireMembers() {
        long now = nowMs.getAsLong();
        if (now - lastExpiryMs < EXPIRY_INTERVAL_MS) {
            return;
        }
        lastExpiryMs = now;
        withUnrecordedMembers.removeIf(account -> {
            if (!isPresent(account)) {
                return true;
            }
            subtract(account);
            boolean remain = account.members().expire(now);
            account.dropEmptyMembers();
            addOrForget(account);
            return !remain;
        });
    }

    // ---- questions

    /** What all groups would take if they were loaded, with the reservations. */
    public synchronized long totalBytes() {
        expireMembers();
        return totalBytes;
    }

    public synchronized long residentBytes() {
        return residentBytes;
    }

    public synchronized int groups() {
        return accounts.size();
    }

    public synchronized int unloadedGroups() {
        return unloadedGroups;
    }

    public synchronized List<String> unloaded() {
        return unloadedGroups == 0
                ? List.of()
                : accounts.values().stream()
                        .filter(account -> !account.loaded)
                        .map(account -> account.name)
                        .toList();
    }

    public synchronized boolean exists(String group) {
        return accounts.containsKey(group);
    }

    public synchronized boolean isUnloaded(String group) {
        return unloadedGroups > 0 && of(group, false, account -> !account.loaded);
    }

    /** Whether another load could choose the group. */
    public synchronized boolean isLoadable(String group) {
        return bytes(group) <= largestLoadableBytes;
    }

    public synchronized long bytes(String group) {
        return of(group, 0L, GroupAccount::bytes);
    }

    public synchronized long memberBytes(String group) {
        return of(group, 0L, GroupAccount::memberBytes);
    }

    public synchronized boolean hasMembers(String group) {
        return of(group, false, GroupAccount::hasMembers);
    }

    public synchronized boolean hasTopic(String group, String topic) {
        return of(group, false, account -> account.hasTopic(topic));
    }

    /** The groups with offsets under that name, or with share state of that topic. */
    public synchronized Set<String> loadedGroupsWith(String topic, Uuid topicId) {
        return accounts.values().stream()
                .filter(account -> account.loaded)
                .filter(account ->
                        account.hasTopic(topic)
                                || account.hasPendingOffsets(topic)
                                || account.sharePartitions.topicIds().contains(topicId))
                .map(account -> account.name)
                .collect(Collectors.toSet());
    }

    /** Whether the group is a share group that has had state in any topic. */
    public synchronized boolean isShareGroup(String group) {
        return !sharePartitions(group).equals(SharePartitions.NONE);
    }

    /** The bytes of that offset's metadata; negative when there is no such offset. */
    public synchronized long metadataBytes(String group, String topic, int partition) {
        GroupAccount account = accounts.get(group);
        return account == null ? -1 : account.metadataBytes(topic, partition);
    }

    /** What the record of a member or a topology with that key takes; 0 when there is none. */
    public synchronized long recordBytes(String group, ApiMessage key) {
        return ofMembers(group, members -> members.bytesOf(key));
    }

    public synchronized long classicMemberBytes(String group, String memberId) {
        return ofMembers(group, members -> members.bytesOfClassic(memberId));
    }

    public synchronized long classicAssignmentBytes(String group) {
        return ofMembers(group, MemberAccount::classicAssignmentBytes);
    }

    public synchronized long assignmentBytes(String group) {
        return ofMembers(group, MemberAccount::assignmentBytes);
    }

    /** See {@link GroupAccount#tombstoneBytes}. */
    public synchronized long tombstoneBytes(String group) {
        return of(group, 0L, GroupAccount::tombstoneBytes);
    }

    /** The partitions in which the group has an offset. */
    public synchronized List<TopicPartition> partitions(String group) {
        return of(group, List.of(), GroupAccount::partitions);
    }

    public synchronized SharePartitions sharePartitions(String group) {
        return of(group, SharePartitions.NONE, account -> account.sharePartitions);
    }

    /** The keys whose tombstones, in this order, delete the group. */
    public synchronized List<ApiMessage> keys(String group) {
        return of(group, List.of(), GroupAccount::keys);
    }

    private <T> T of(String group, T absent, Function<GroupAccount, T> question) {
        GroupAccount account = accounts.get(group);
        return account == null ? absent : question.apply(account);
    }

    private long ofMembers(String group, ToLongFunction<MemberAccount> question) {
        return memberBytes(group) == 0
                ? 0
                : of(group, 0L, account -> question.applyAsLong(account.members()));
    }

    // ---- sums

    private GroupAccount account(String group, long logOffset) {
        GroupAccount account = accounts.get(group);
        if (account == null) {
            account = new GroupAccount(group, logOffset);
            accounts.put(group, account);
            count(account, 1);
        }
        return account;
    }

    private boolean isPresent(GroupAccount account) {
        return account.equals(accounts.get(account.name));
    }

    private void change(GroupAccount account, Runnable change) {
        subtract(account);
        change.run();
        addOrForget(account);
    }

    private void subtract(GroupAccount account) {
        count(account, -1);
    }

    private void addOrForget(GroupAccount account) {
        if (account.recorded || !account.isEmpty()) {
            count(account, 1);
        } else {
            accounts.remove(account.name);
        }
        report();
    }

    private void count(GroupAccount account, int sign) {
        totalBytes += sign * account.bytes();
        residentBytes += sign * account.residentBytes();
        unloadedGroups += account.loaded ? 0 : sign;
    }

    private void report() {
        long bytes = serving ? residentBytes : 0;
        if (bytes != reportedBytes) {
            budget.add(MemoryKind.GROUPS, bytes - reportedBytes);
            reportedBytes = bytes;
        }
    }
}
