package io.mlog.broker.net;

/** The services that answer requests once the broker is ready. */
public record RequestServices(JsonService json, KafkaService kafka) {}
