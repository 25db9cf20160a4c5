package io.mlog.core.transaction;

/** Who a request says it comes from. */
public record TransactionalProducer(String transactionalId, long producerId, short epoch) {}
