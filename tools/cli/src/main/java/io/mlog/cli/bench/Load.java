package io.mlog.cli.bench;

import java.time.Duration;

/**
 * What a run sends.
 *
 * @param rate records per second; 0 for as many as the brokers take
 * @param recordBytes size of a record's value
 * @param consumers members of the consumer group; 0 to produce only
 */
record Load(long rate, int recordBytes, Duration warmUp, Duration duration, int consumers) {}
