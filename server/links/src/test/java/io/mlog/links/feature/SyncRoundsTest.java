package io.mlog.links.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.links.LinkTask;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The controller's rounds, on an executor that the test drives. */
final class SyncRoundsTest {
    private final Map<String, Link> links = new HashMap<>(Map.of("old", link("old")));
    private final List<Runnable> queued = new ArrayList<>();
    private final List<String> ran = new ArrayList<>();
    private boolean controller = true;

    @Test
    void aFailureSkipsNoOtherTaskAndLastsUntilARoundSucceeds() {
        SyncRounds rounds =
                rounds(_ -> {
                    if (ran.isEmpty()) {
                        throw new MlogException(ErrorCode.POLICY_VIOLATION, "denied");
                    }
                });
        run(rounds);
        assertThat(ran).containsExactly("old");
        assertThat(rounds.failure("old")).contains("denied");

        run(rounds);
        assertThat(rounds.failure("old")).isEmpty();
    }

    @Test
    void aSlowLinkHasOneRoundAndDelaysNoOtherLink() {
        SyncRounds rounds = rounds(_ -> {});
        rounds.start();
        Runnable slow = queued.removeFirst();
        links.put("other", link("other"));
        run(rounds);
        run(rounds);
        slow.run();
        assertThat(ran).containsExactly("other", "other", "old");
    }

    @Test
    void aRoundEndsWhenTheControllerChanges() {
        run(rounds(_ -> controller = false));
        assertThat(controller).isFalse();
        assertThat(ran).isEmpty();
    }

    @Test
    void aPauseTakesEffectWithinARound() {
        run(rounds(link -> links.put("old", link.withPaused(true))));
        assertThat(links.get("old").paused()).isTrue();
        assertThat(ran).isEmpty();
    }

    private void run(SyncRounds rounds) {
        rounds.start();
        queued.forEach(Runnable::run);
        queued.clear();
    }

    private SyncRounds rounds(LinkTask first) {
        return new SyncRounds(
                () ->
                        new LinksImage(
                                links, Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(),
                                0),
                () -> controller,
                queued::add,
                List.of(first, link -> ran.add(link.name())));
    }

    private static Link link(String name) {
        return new Link(
                name,
                "source",
                false,
                List.of(),
                Map.of(),
                Link.Secrets.NONE,
                List.of(),
                List.of(),
                Link.UNLIMITED,
                false);
    }
}
