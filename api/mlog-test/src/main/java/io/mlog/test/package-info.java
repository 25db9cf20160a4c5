/**
 * A real Kafka-compatible broker for JVM tests. Use {@link io.mlog.test.MlogBroker} directly, or
 * {@link io.mlog.test.MlogTest} with JUnit. This package imports no other mlog package; the broker
 * runs in its own class loader.
 */
@NullMarked
package io.mlog.test;

import org.jspecify.annotations.NullMarked;
