package io.mlog.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.model.TopicId;
import io.mlog.protocol.DescribeTopic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicLinkTest {
    private static final TopicId ID = new TopicId(7, 7);
    private static final Link LINK =
            new Link(
                    "old",
                    "c-1",
                    false,
                    List.of(),
                    Map.of(),
                    Link.Secrets.NONE,
                    List.of(),
                    List.of(),
                    Link.UNLIMITED,
                    false);
    private static final LinkedTopic FOLLOWING = LinkedTopic.following(ID, "old");
    private static final LinkedTopic PROMOTED = FOLLOWING.promotedAt(List.of(5L));

    @Test
    void aTopicWithoutALinkHasNoDescription() {
        assertThat(TopicLink.of(LinksImage.EMPTY, ID)).isEmpty();
    }

    @Test
    void eachStateSaysWhetherAndWhyTheTopicIsReadOnly() {
        LinkedTopic.Stop stop = new LinkedTopic.Stop(LinkedTopic.StopCause.DIVERGED, 3, "");
        assertSays(FOLLOWING, false, "link old copies it");
        assertSays(FOLLOWING.withStopped(Map.of(0, stop)), false, "stopped copying 1 partition");
        assertSays(FOLLOWING.promoting(true, 9), false, "until the failover");
        assertSays(
                FOLLOWING.promoting(true, 9).promotedAt(List.of(5L)), true, "since the failover");
        assertSays(PROMOTED, true, "since the cutover");
        assertSays(PROMOTED.fenced(false), false, "is returning it");
        assertSays(PROMOTED.fenced(true), false, "has returned it");
    }

    @Test
    void aPromotedTopicThatWasCutOverAgainNamesTheNextCluster() {
        DescribeTopic.Link link = describe(PROMOTED, Map.of(ID, "c-3"));

        assertThat(link.writable()).isFalse();
        assertThat(link.sentence()).contains("cutover to cluster c-3");
    }

    private static void assertSays(LinkedTopic topic, boolean writable, String text) {
        DescribeTopic.Link link = describe(topic, Map.of());
        assertThat(link.sentence()).contains(text);
        assertThat(link.writable()).as(text).isEqualTo(writable);
    }

    private static DescribeTopic.Link describe(LinkedTopic topic, Map<TopicId, String> fences) {
        return TopicLink.of(
                        new LinksImage(
                                Map.of("old", LINK),
                                Map.of(ID, topic),
                                Map.of(),
                                Map.of(),
                                fences,
                                Map.of(),
                                Map.of(),
                                0),
                        ID)
                .orElseThrow();
    }
}
