/**
 * Counts events and shows them to Prometheus. Counting is cheap and needs no library; Prometheus's
 * classes are loaded by the first scrape.
 */
@NullMarked
package io.mlog.services.metrics;

import org.jspecify.annotations.NullMarked;
