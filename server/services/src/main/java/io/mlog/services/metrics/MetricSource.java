package io.mlog.services.metrics;

/** A source of figures. */
@FunctionalInterface
public interface MetricSource {
    /**
     * Adds the present figures to {@code samples}; called for each scrape, on any thread, and does
     * not block.
     */
    void collect(Samples samples);
}
