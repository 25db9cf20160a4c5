package io.mlog.broker.net;

import io.mlog.rpc.JsonService;

/** The services that answer requests once the broker is ready. */
public record RequestServices(JsonService json, KafkaService kafka) {}
