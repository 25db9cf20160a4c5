package io.mlog.tiering.objects;

import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.remote.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One listing of a cluster's directory {@code loans/}. The marker {@code LENDER.BORROWER} says that
 * manifests of the topic BORROWER may list data objects in the directories of the topic LENDER. It
 * is stored before such a manifest is committed, so the collector of any cluster can find every
 * user of an object. Immutable.
 */
public record Loans(List<Loan> all) {
    private static final Pattern NAME = Pattern.compile("([\\w-]{22})\\.([\\w-]{22})");

    public Loans {
        all = List.copyOf(all);
    }

    /** Two topics whose partitions with the same number share objects. */
    public record Loan(TopicId lender, TopicId borrower) {
        public String key(String cluster) {
            return Keys.loans(cluster) + lender + "." + borrower;
        }

        /** Stores the marker. Blocks. */
        public void store(ObjectStore store, String cluster) throws IOException {
            store.put(key(cluster), ObjectStore.Content.of(ByteBuffer.allocate(1)));
        }
    }

    /** Lists a cluster's markers. Blocks. */
    public static Loans of(ObjectStore store, String cluster) throws IOException {
        List<Loan> all = new ArrayList<>();
        store.forEach(
                Keys.loans(cluster),
                name -> {
                    Matcher ids = NAME.matcher(name);
                    if (ids.matches()) {
                        all.add(new Loan(TopicId.parse(ids.group(1)), TopicId.parse(ids.group(2))));
                    }
                });
        return new Loans(all);
    }

    /** The partitions whose manifests may list objects of {@code lender}. */
    public List<TopicIdPartition> borrowersOf(TopicIdPartition lender) {
        return all.stream()
                .filter(loan -> loan.lender.equals(lender.topicId()))
                .map(loan -> new TopicIdPartition(loan.borrower, lender.partition()))
                .toList();
    }

    public List<TopicId> lendersOf(TopicId borrower) {
        return all.stream()
                .filter(loan -> loan.borrower.equals(borrower))
                .map(Loan::lender)
                .toList();
    }
}
