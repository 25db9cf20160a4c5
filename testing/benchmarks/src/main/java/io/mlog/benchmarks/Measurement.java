package io.mlog.benchmarks;

/**
 * One candidate's figures for one row in one round; what does not apply is NaN.
 *
 * @param cpuSeconds of all brokers, for this row alone
 * @param value records a second, or what the row's title names
 */
public record Measurement(double cpuSeconds, double value, double p50Ms, double p99Ms) {
    static Measurement ofValue(double value) {
        return new Measurement(Double.NaN, value, Double.NaN, Double.NaN);
    }
}
