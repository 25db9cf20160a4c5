package io.mlog.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.core.transaction.Step;
import io.mlog.core.transaction.TransactionMachine;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.Principals;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.memory.UserParts;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Admits the ids and transactions that the memory limit of one {@link TransactionMachine} rejects,
 * within each user's part of a reserve. Owner: {@link CoordinatorContext#owner}.
 *
 * <p>A partition's leader begins a transaction without naming the user. So only the producers that
 * a user has initialized last can use the reserve for transactions.
 */
final class TransactionReserve {
    /** Ids and transactions each have this fraction of the limit. */
    private static final int RESERVE_DIVISOR = 10;

    private static final int MAX_USERS = 64;
    private static final int PRODUCERS_PER_USER = 32;

    /** Upper estimates, without the characters of names. */
    private static final int ID_BYTES = 40;

    private static final int PARTITION_BYTES = 72;
    private static final int TOPIC_ID_BYTES = 80;
    private static final int TRANSACTION_BYTES = 256;

    private final TransactionMachine machine;
    private final UserParts ids = new UserParts();
    private final UserParts transactions = new UserParts();

    /** Producer IDs by principal, the least recent first. */
    private final Map<String, Deque<Long>> producers = new LinkedHashMap<>(16, 1, true);

    private long limitBytes;

    TransactionReserve(TransactionMachine machine) {
        this.machine = machine;
    }

    /** Sets the machine's limit. */
    void limit(long bytes) {
        limitBytes = bytes;
        machine.limitMemory(bytes);
    }

    /** Decides an InitProducerId. */
    Step init(String principal, String id, Supplier<Step> decide) {
        Step step = decide.get();
        if (!(step instanceof Step.Refused refused && isFull(refused))) {
            if (step instanceof Step.Write && machine.find(id).isEmpty()) {
                ids.dropClaims();
            }
            return step;
        }
        long bytes = ID_BYTES + 2L * id.getBytes(UTF_8).length;
        return ids.admits(
                        principal,
                        bytes,
                        limitBytes - machine.idleBytes(),
                        limitBytes / RESERVE_DIVISOR)
                ? withoutLimit(decide, () -> ids.claim(principal, this, bytes, machine::usedBytes))
                : rejected(principal, refused);
    }

    /** Remembers the user of a producer. */
    void initialized(String principal, long producerId) {
        if (!UserParts.isUser(principal)) {
            return;
        }
        Deque<Long> own = producers.computeIfAbsent(principal, _ -> new ArrayDeque<>());
        own.remove(producerId);
        own.add(producerId);
        if (own.size() > PRODUCERS_PER_USER) {
            own.remove();
        }
        if (producers.size() > MAX_USERS) {
            producers.remove(producers.keySet().iterator().next());
        }
    }

    /** Decides whether a transaction gets these partitions. */
    Step add(
            TransactionalProducer producer,
            Set<TopicPartition> partitions,
            Map<String, Set<TopicId>> topicIds,
            TransactionVersion version,
            long nowMs) {
        Step step = machine.add(producer, partitions, topicIds, version, nowMs);
        if (!(step instanceof Step.Refused refused && isFull(refused))) {
            return step;
        }
        String id = producer.transactionalId();
        String principal = userOf(producer.producerId());
        long bytes =
                (machine.isActive(id) ? 0 : TRANSACTION_BYTES + 2L * id.length())
                        + (long) TOPIC_ID_BYTES * topicIds.size()
                        + partitions.stream()
                                .mapToLong(each -> PARTITION_BYTES + each.topic().length())
                                .sum();
        return transactions.admits(
                        principal,
                        bytes,
                        2 * limitBytes - machine.usedBytes(),
                        limitBytes / RESERVE_DIVISOR)
                ? withoutLimit(
                        () -> machine.add(producer, partitions, topicIds, version, nowMs),
                        () ->
                                transactions.claim(
                                        principal,
                                        id,
                                        bytes,
                                        () -> machine.isActive(id) ? Long.MAX_VALUE : 0))
                : rejected(principal, refused);
    }

    private String userOf(long producerId) {
        return producers.entrySet().stream()
                .filter(user -> user.getValue().contains(producerId))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(Principals.ANONYMOUS);
    }

    private Step withoutLimit(Supplier<Step> decide, Runnable claim) {
        machine.limitMemory(Long.MAX_VALUE);
        Step step = decide.get();
        machine.limitMemory(limitBytes);
        if (step instanceof Step.Write) {
            claim.run();
        }
        return step;
    }

    private static boolean isFull(Step.Refused refused) {
        return refused.error() == ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }

    private static Step rejected(String principal, Step.Refused refused) {
        return new Step.Refused(refused.error(), UserParts.rejection(principal, refused.message()));
    }
}
