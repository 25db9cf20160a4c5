package io.mlog.core.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.core.packed.PackedTable;
import io.mlog.core.packed.Packer;
import io.mlog.core.packed.Unpacker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids without an open transaction, packed, in the order of their last record.
 * Owned by {@link TransactionTable}.
 */
final class IdleIds {
    private static final TransactionState[] STATES = TransactionState.values();
    private static final TransactionVersion[] VERSIONS = TransactionVersion.values();

    private PackedTable packed = new PackedTable(0);
    private long baseMs;
    private long baseProducerId;
    private long latestMs;

    /** No id was updated more than this long before an id that precedes it. */
    private long disorderMs;

    long bytes() {
        return packed.neededBytes();
    }

    /** The part of {@link #bytes} that is due to this id; 0 if it is not here. */
    long bytes(String id) {
        int position = packed.find(key(id));
        return position == PackedTable.NONE ? 0 : packed.neededBytes(position);
    }

    @Nullable Transaction find(String id) {
        int position = packed.find(key(id));
        return position == PackedTable.NONE ? null : unpack(id, packed.value(position));
    }

    void put(Transaction idle) {
        if (packed.size() == 0) {
            baseMs = idle.updatedMs();
            baseProducerId = idle.producerId();
            latestMs = baseMs;
            disorderMs = 0;
            packed = new PackedTable(baseMs);
        }
        latestMs = Math.max(latestMs, idle.updatedMs());
        disorderMs = Math.max(disorderMs, latestMs - idle.updatedMs());
        packed.put(key(idle.id()), pack(idle));
    }

    void remove(String id) {
        int position = packed.find(key(id));
        if (position != PackedTable.NONE) {
            packed.remove(position);
        }
    }

    /** Releases the memory of removed ids. */
    void trim() {
        packed.trim();
    }

    /**
     * Visits the ids that were last updated at or before that time, the longest idle first, until
     * the visitor returns false. The visitor must not add or remove ids.
     */
    void visitUpTo(long updatedMs, Predicate<Transaction> visitor) {
        for (int at = packed.first(); at != PackedTable.NONE; at = packed.next(at)) {
            long foundMs = baseMs + packed.value(at).signed();
            if (foundMs - disorderMs > updatedMs
                    || (foundMs <= updatedMs && !visitor.test(unpack(at)))) {
                return;
            }
        }
    }

    List<Transaction> all() {
        List<Transaction> all = new ArrayList<>(packed.size());
        visitUpTo(Long.MAX_VALUE, all::add);
        return all;
    }

    private static Packer key(String id) {
        return Packer.of(id.getBytes(UTF_8));
    }

    @SuppressWarnings("EnumOrdinal") // the numbers never leave the heap
    private Packer pack(Transaction idle) {
        return new Packer(40)
                .signed(idle.updatedMs() - baseMs)
                .signed(idle.producerId() - baseProducerId)
                .signed(idle.epoch())
                .signed(idle.timeoutMs())
                .oneByte(idle.state().ordinal() * VERSIONS.length + idle.version().ordinal())
                .signed(idle.updatedMs() - idle.startMs())
                .signed(idle.producerId() - idle.previousProducerId())
                .signed(idle.previousEpoch())
                .signed(idle.nextProducerId());
    }

    private Transaction unpack(int position) {
        return unpack(new String(packed.key(position), UTF_8), packed.value(position));
    }

    private Transaction unpack(String id, Unpacker in) {
        long updatedMs = baseMs + in.signed();
        long producerId = baseProducerId + in.signed();
        short epoch = (short) in.signed();
        int timeoutMs = (int) in.signed();
        int stateAndVersion = in.oneByte();
        return new Transaction(
                id,
                producerId,
                epoch,
                timeoutMs,
                STATES[stateAndVersion / VERSIONS.length],
                List.of(),
                updatedMs - in.signed(),
                updatedMs,
                VERSIONS[stateAndVersion % VERSIONS.length],
                producerId - in.signed(),
                (short) in.signed(),
                in.signed());
    }
}
