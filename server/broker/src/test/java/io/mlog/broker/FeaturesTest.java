package io.mlog.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.services.Feature;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FeaturesTest {
    private final List<String> events = new ArrayList<>();
    private final Metrics metrics = new Metrics();
    private final CloseStack closing = new CloseStack();
    private final Features features = new Features(_ -> events.add("settings"), metrics, closing);

    private record Noting(String name, List<String> events) implements Feature {
        @Override
        public void published(MetadataImage image) {
            events.add(name + " published " + image.appliedIndex());
        }

        @Override
        public void acted(MetadataImage image) {
            events.add(name + " acted " + image.appliedIndex());
        }

        @Override
        public void collect(Samples samples) {
            samples.gauge("mlog_" + name, "A test's metric.", 1);
        }

        @Override
        public void entered(Phase phase) {
            events.add(name + " " + phase);
            if (name.equals("failing")) {
                throw new IllegalStateException("a bug");
            }
        }

        @Override
        public void close() {
            events.add(name + " closed");
        }
    }

    private static MetadataImage image(long index) {
        return new MetadataImage(
                index,
                1,
                1,
                "c",
                Map.of(),
                Map.of(),
                Map.of(),
                1,
                0,
                Map.of(),
                MetadataImage.EMPTY.access());
    }

    @Test
    void phaseOfTheStopReachesEveryFeatureInReverseOrderEvenIfOneFails() {
        features.add(new Noting("a", events));
        features.add(new Noting("failing", events));
        features.onStop(Feature.Phase.BEFORE_HANDOVER);

        closing.all();

        assertThat(events)
                .containsExactly(
                        "failing BEFORE_HANDOVER",
                        "a BEFORE_HANDOVER",
                        "failing closed",
                        "a closed");
    }

    @Test
    void serviceMustBeOfferedByExactlyOneFeature() {
        assertThatThrownBy(() -> features.service(Noting.class))
                .hasMessageStartingWith("0 features");
        Noting first = features.add(new Noting("a", events));
        assertThat(features.service(Noting.class)).isSameAs(first);
        features.add(new Noting("b", events));
        assertThatThrownBy(() -> features.service(Noting.class))
                .hasMessageStartingWith("2 features");
    }

    @Test
    void settingsTakeAnImageFirstThenTheFeaturesInOrderAndThenTheReconciler() {
        features.add(new Noting("a", events));
        features.add(new Noting("b", events));

        features.published(image(3), _ -> events.add("reconciler"));
        features.acted(image(3));

        assertThat(events)
                .containsExactly(
                        "settings",
                        "a published 3",
                        "b published 3",
                        "reconciler",
                        "a acted 3",
                        "b acted 3");
    }

    @Test
    void aFeatureThatIsAddedLaterStartsWithTheLatestImages() {
        features.published(image(3), _ -> {});
        features.acted(image(3));
        features.published(image(5), _ -> {});
        events.clear();

        features.add(new Noting("late", events));

        assertThat(events).containsExactly("late published 5", "late acted 3");
    }

    @Test
    void aFeatureNeverReceivesAnOlderImageAfterANewerOne() {
        features.add(new Noting("a", events));

        features.published(image(5), _ -> {});
        features.published(image(4), _ -> {});

        assertThat(events).contains("a published 5").doesNotContain("a published 4");
    }

    @Test
    void featuresAppearOnTheMetricsPageAndCloseInReverseOrder() {
        features.add(new Noting("a", events));
        closing.onEnd(() -> events.add("partitions stopped"));
        features.add(new Noting("b", events));

        assertThat(new String(metrics.scrape(), UTF_8)).contains("\nmlog_a 1", "\nmlog_b 1");
        closing.all();

        assertThat(events).containsExactly("b closed", "partitions stopped", "a closed");
    }
}
