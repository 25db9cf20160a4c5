package io.mlog.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AlterResources.Action;
import io.mlog.protocol.AlterResources.Change;
import io.mlog.protocol.AlterResources.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchesTest {
    private final List<Integer> sizes = new ArrayList<>();
    private final List<Integer> failed = new ArrayList<>();
    private int succeeded;

    @Test
    void changesThatTimeOutAreRepeatedInSmallerRequests() {
        Set<String> created = new HashSet<>();
        create(batch -> {
            List<Failure> failures = new ArrayList<>();
            for (int i = 0; i < batch.size(); i++) {
                // Some of the changes that time out are made nevertheless.
                if (i < 400 && !created.add(batch.get(i).name())) {
                    failures.add(new Failure(i, "TOPIC_ALREADY_EXISTS", ""));
                } else if (i >= 300) {
                    failures.add(new Failure(i, "REQUEST_TIMED_OUT", ""));
                }
            }
            return failures;
        });
        assertThat(sizes).containsExactly(500, 100, 100, 100);
        assertThat(created).hasSize(600).hasSize(succeeded);
        assertThat(failed).isEmpty();
    }

    @Test
    void aClusterThatNeverRespondsEndsTheRun() {
        create(_ -> {
            throw new MlogException(ErrorCode.REQUEST_TIMED_OUT, "no response");
        });
        assertThat(sizes).containsExactly(500, 100, 20, 4);
        assertThat(failed).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aTopicThatAnotherClientCreatedEndsTheRun() {
        create(_ -> List.of(new Failure(7, "TOPIC_ALREADY_EXISTS", "")));
        assertThat(failed).containsExactly(7);
        assertThat(succeeded).isEqualTo(499);
    }

    private void create(Function<List<Change>, List<Failure>> broker) {
        Batches batches =
                new Batches(request -> {
                    sizes.add(request.changes().size());
                    return broker.apply(request.changes());
                });
        batches.send(
                IntStream.range(0, 600)
                        .mapToObj(i -> Change.of(Action.CREATE_TOPIC, "t" + i, Map.of()))
                        .toList(),
                false,
                () -> succeeded++,
                (index, _) -> failed.add(index));
    }
}
