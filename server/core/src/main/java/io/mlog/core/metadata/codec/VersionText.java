package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.image.BrokerImage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A broker's version, gossip port and memory budget as the one text that release 0.4.0 reads, such
 * as {@code 0.4.0+level12.1a2b3c4.port9092.budget161061240}. Snapshots have it below metadata
 * version 13. A registration always has it, because a broker that joins cannot know the cluster's
 * version yet. Every text survives {@link #parse} and {@link #text} unchanged.
 */
record VersionText(String version, int gossipPort, long budgetBytes) {
    private static final Pattern PARTS =
            Pattern.compile("(?s)(.*?)(?:\\.port(0|[1-9]\\d{0,4}))?(?:\\.budget([1-9]\\d{0,17}))?");

    static VersionText parse(String text) {
        Matcher parts = PARTS.matcher(text);
        if (!parts.matches()) {
            throw new AssertionError("the pattern matches every text, but not " + text);
        }
        return new VersionText(
                parts.group(1),
                parts.group(2) == null
                        ? BrokerImage.UNREGISTERED
                        : Integer.parseInt(parts.group(2)),
                parts.group(3) == null ? BrokerImage.UNREGISTERED : Long.parseLong(parts.group(3)));
    }

    String text() {
        return version
                + (gossipPort == BrokerImage.UNREGISTERED ? "" : ".port" + gossipPort)
                + (budgetBytes == BrokerImage.UNREGISTERED ? "" : ".budget" + budgetBytes);
    }
}
