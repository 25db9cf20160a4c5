package io.mlog.links.cutover;

import io.mlog.core.metadata.image.Link;
import java.util.List;

/**
 * Changes the source as the fence records of the topics describe. The methods block until the
 * change is in effect, can be repeated, and fail with MlogException.
 */
public interface Fencing {
    void apply(Link link, List<String> topics);

    void lift(Link link, List<String> topics);

    /** Those of these topics, which have no fence record, that are fenced all the same. */
    List<String> fencedByOthers(Link link, List<String> topics);
}
