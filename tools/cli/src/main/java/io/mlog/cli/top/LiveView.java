package io.mlog.cli.top;

import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.ProcessEnd;
import io.mlog.model.Elapsed;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Shows the latest sample until the user quits. A second thread samples, so that a slow broker
 * cannot delay quitting.
 */
final class LiveView {
    private static final long KEY_POLL_MS = 50;
    private static final int POLLS_PER_DRAW = 10;
    private static final Duration LATE = Duration.ofSeconds(3);
    private static final Duration LONGEST_STOP = Duration.ofSeconds(10);

    private final ClusterSampler sampler;
    private final Duration interval;
    private final CountDownLatch quit = new CountDownLatch(1);
    private volatile Latest latest;

    /** The last successful sample, and the reason to display once it is out of date. */
    private record Latest(Sample sample, long atNanos, String problem) {
        Latest(Sample sample) {
            this(sample, System.nanoTime(), "waiting for the brokers");
        }
    }

    LiveView(ClusterSampler sampler, Sample first, Duration interval) {
        this.sampler = sampler;
        this.interval = interval;
        this.latest = new Latest(first);
    }

    void run(PrintWriter out) throws IOException, InterruptedException {
        Thread sampling = Thread.ofPlatform().daemon().name("top-sampler").start(this::sample);
        try (ProcessEnd.Watch _ = ProcessEnd.onSignal(LONGEST_STOP, this::stop);
                Screen screen = new Screen(out)) {
            long polls = 0;
            do {
                if (polls++ % POLLS_PER_DRAW == 0) {
                    draw(screen);
                }
            } while (!quit.await(KEY_POLL_MS, TimeUnit.MILLISECONDS)
                    && !screen.quitTyped()
                    && !out.checkError());
        } finally {
            sampling.interrupt();
        }
    }

    private OptionalInt stop() {
        quit.countDown();
        return OptionalInt.empty();
    }

    private void draw(Screen screen) {
        Screen.Size size = screen.size();
        Latest now = latest;
        Duration age = Duration.ofNanos(System.nanoTime() - now.atNanos());
        String status =
                age.compareTo(interval.plus(LATE)) > 0
                        ? "NOT UPDATED for %s: %s"
                                .formatted(Elapsed.of(age.toMillis()), now.problem())
                        : "Press q to quit. For complete findings, run mlog why cluster.";
        screen.draw(
                SampleText.of(now.sample(), size.rows() - 1, size.columns()),
                SampleText.clip(status, size.columns()));
    }

    private void sample() {
        while (true) {
            try {
                Thread.sleep(interval);
                latest = new Latest(sampler.take());
            } catch (RuntimeException e) {
                Latest last = latest;
                latest = new Latest(last.sample(), last.atNanos(), Failure.describe(e));
            } catch (InterruptedException e) {
                return;
            }
        }
    }
}
