package io.mlog.client;

import io.mlog.protocol.TransactionStatus;
import java.util.List;

/**
 * The transactions of a cluster.
 *
 * @param transactions the transactions, sorted by transactional ID
 * @param gaps the reasons why the list may be incomplete; empty if it is complete
 */
public record TransactionList(List<TransactionStatus> transactions, List<String> gaps) {
    public TransactionList {
        transactions = List.copyOf(transactions);
        gaps = List.copyOf(gaps);
    }
}
