package io.mlog.groups.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Unusual changes of one group's offsets in one batch of records, combined to one sentence. */
final class OffsetMoves {
    private static final int NAMED = 5;

    private final List<String> named = new ArrayList<>();
    private int moves;
    private boolean deleted;

    void moved(String topic, int partition, long from, long to) {
        add(topic + "-" + partition + " from " + from + " to " + to);
    }

    void deleted(String topic, int partition, long from) {
        deleted = true;
        add(topic + "-" + partition + " (was " + from + ")");
    }

    /** A change of a share group, whose previous offsets the group coordinator does not know. */
    void changed(String what, boolean deletion) {
        deleted |= deletion;
        add(what);
    }

    private void add(String move) {
        moves++;
        if (named.size() < NAMED) {
            named.add(move);
        }
    }

    /** The sentence about the changes. */
    String sentence(String who) {
        String more = moves > named.size() ? " and " + (moves - named.size()) + " more" : "";
        return named.stream()
                .collect(
                        Collectors.joining(
                                "; ",
                                (deleted ? "offsets deleted" : "offsets set") + who + ": ",
                                more));
    }
}
