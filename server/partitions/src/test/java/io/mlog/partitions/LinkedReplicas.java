package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.replication.LinkView;
import io.mlog.core.replication.PartitionView;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;

/** Three replicas of a linked partition, and a single broker as its source. */
abstract class LinkedReplicas extends ThreeReplicas {
    static final LinkView FOLLOWING = new LinkView.Following("old");

    final Node source = new Node(1, time).image(1, 5, 5, 1, 1);
    final List<Node> replicas = List.of(leader, second, third);
    int epoch = 1_000_000;

    @AfterEach
    final void closeSource() {
        source.close();
    }

    /** Begins the next leader epoch with all replicas in sync. */
    final void elect(Node next, LinkView link) {
        elect(next, link, List.of(1, 2, 3));
    }

    final void elect(Node next, LinkView link, List<Integer> isr) {
        epoch++;
        PartitionView view =
                new PartitionView(
                        next.id,
                        epoch,
                        epoch,
                        List.of(1, 2, 3),
                        isr,
                        List.of(),
                        2,
                        Map.of(1, 10L, 2, 20L, 3, 30L),
                        link);
        replicas.forEach(each -> each.partition.apply(view));
    }

    static LinkPosition position(Node node) {
        return node.partition.linked().position().orElseThrow();
    }

    static ByteBuffer batches(Node node, long from) {
        return Node.bytes(node.partition.log().read(from, 1 << 20, node.logEnd(), true));
    }

    /** The first broker copies and commits everything that the source has. */
    final void copy() {
        while (leader.logEnd() < source.logEnd()) {
            ByteBuffer next = batches(source, leader.logEnd());
            assertThat(leader.partition.linked().append(position(leader), next)).isTrue();
        }
        replicate(leader);
    }

    final void replicate(Node from) {
        from.flush();
        for (int round = 0; round < 2; round++) {
            for (Node each : replicas) {
                if (each.id != from.id) {
                    each.flush();
                    each.catchUpWith(from);
                }
            }
        }
    }
}
