package io.mlog.broker;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.services.Feature;
import io.mlog.services.Feature.Phase;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.metrics.Metrics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects each {@link Feature} of a broker to the metadata, the metrics page and the shutdown. The
 * thread that starts the broker adds features; any thread may deliver images.
 */
final class Features {
    private final Consumer<MetadataImage> settings;
    private final Metrics metrics;
    private final CloseStack closing;
    private final List<Feature> all = new CopyOnWriteArrayList<>();
    private final Listeners published = new Listeners(Feature::published);
    private final Listeners acted = new Listeners(Feature::acted);

    /** Has no feature yet. {@code settings} takes each published image before any feature. */
    Features(Consumer<MetadataImage> settings, Metrics metrics, CloseStack closing) {
        this.settings = settings;
        this.metrics = metrics;
        this.closing = closing;
    }

    /** Connects a feature and returns it. */
    <T extends Feature> T add(T feature) {
        closing.begun(feature);
        metrics.add(feature);
        published.add(feature);
        acted.add(feature);
        all.add(feature);
        return feature;
    }

    /**
     * Delivers a new image. The reconciler takes it last, so that, for example, the fetchers know a
     * leader's address before a partition starts to follow that leader.
     */
    void published(MetadataImage image, Consumer<MetadataImage> reconciler) {
        settings.accept(image);
        published.deliver(image);
        reconciler.accept(image);
    }

    /** Delivers an image on which the partitions have acted. */
    void acted(MetadataImage image) {
        acted.deliver(image);
    }

    /** Adds the findings of every feature. */
    void report(FindingReport report) {
        all.forEach(feature -> feature.report(report));
    }

    /** The service of this type, which exactly one of the features added so far must offer. */
    <T> T service(Class<T> type) {
        List<T> found = new ArrayList<>();
        for (Feature feature : all) {
            for (Object service : feature.services()) {
                if (type.isInstance(service)) {
                    found.add(type.cast(service));
                }
            }
        }
        if (found.size() != 1) {
            throw new IllegalStateException(found.size() + " features offer " + type.getName());
        }
        return found.getFirst();
    }

    /** Tells the features that the broker is about to serve requests. */
    void serve() {
        all.forEach(feature -> feature.entered(Phase.SERVING));
    }

    /** Adds a phase to the stop. A feature that fails in it does not affect the others. */
    void onStop(Phase phase) {
        closing.onEnd(() -> {
            CloseStack calls = new CloseStack();
            all.forEach(feature -> calls.onEnd(() -> feature.entered(phase)));
            calls.all();
        });
    }

    /** The HTTP routes of every feature. */
    List<HttpRoutes> routes() {
        return all.stream().flatMap(feature -> feature.routes().stream()).toList();
    }

    /** The features that listen to one kind of event. Guarded by its monitor. */
    private static final class Listeners {
        private final BiConsumer<Feature, MetadataImage> event;
        private final List<Feature> features = new ArrayList<>();
        private @Nullable MetadataImage latest;

        Listeners(BiConsumer<Feature, MetadataImage> event) {
            this.event = event;
        }

        synchronized void add(Feature feature) {
            features.add(feature);
            if (latest != null) {
                event.accept(feature, latest);
            }
        }

        /**
         * At startup, two threads deliver images, so an older image can arrive after a newer one.
         */
        synchronized void deliver(MetadataImage image) {
            if (latest == null || image.appliedIndex() >= latest.appliedIndex()) {
                latest = image;
                features.forEach(feature -> event.accept(feature, image));
            }
        }
    }
}
