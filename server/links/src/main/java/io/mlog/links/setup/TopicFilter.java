package io.mlog.links.setup;

import io.mlog.core.links.VendorTopics;
import io.mlog.core.metadata.image.Link;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.text.BoundedPattern;
import java.util.List;
import java.util.function.Predicate;

/** Selects topics by regular expressions for whole names. Immutable. */
public final class TopicFilter implements Predicate<String> {
    private static final int MAX_CHARS = 10_000;
    private static final int MAX_INSTRUCTIONS = 20_000;

    private final List<BoundedPattern> include;
    private final List<BoundedPattern> exclude;

    /**
     * @param include empty for all topics
     * @throws MlogException INVALID_REQUEST if a pattern is malformed
     */
    public TopicFilter(List<String> include, List<String> exclude) {
        this.include = include.stream().map(TopicFilter::compile).toList();
        this.exclude = exclude.stream().map(TopicFilter::compile).toList();
    }

    /**
     * The topics that a link copies: those that it selects, without unnamed {@link VendorTopics}.
     */
    public static Predicate<String> of(Link link) {
        return new TopicFilter(link.include(), link.exclude())
                .and(unnamedVendorTopics(link.include()).negate());
    }

    /** The vendors' topics that none of these patterns names. */
    public static Predicate<String> unnamedVendorTopics(List<String> patterns) {
        return topic ->
                VendorTopics.isLeftOut(topic, List.of())
                        && VendorTopics.isLeftOut(
                                topic,
                                patterns.stream()
                                        .filter(text -> compile(text).matches(topic))
                                        .toList());
    }

    /**
     * Selects some of a link's topics for an operation. A pattern that is the name of one of them
     * selects only that topic, so that a suggested failover of {@code orders.eu} does not include
     * {@code orders-eu}.
     */
    public static TopicFilter among(List<String> topics, List<String> patterns) {
        return new TopicFilter(
                patterns.stream()
                        .map(text -> topics.contains(text) ? text.replace(".", "\\.") : text)
                        .toList(),
                List.of());
    }

    @Override
    public boolean test(String topic) {
        return (include.isEmpty() || include.stream().anyMatch(it -> it.matches(topic)))
                && exclude.stream().noneMatch(it -> it.matches(topic));
    }

    private static BoundedPattern compile(String text) {
        try {
            BoundedPattern pattern = new BoundedPattern(text, MAX_CHARS, MAX_INSTRUCTIONS);
            // 'orders*' is valid, but would silently omit orders-eu.
            if (text.matches("[\\w.*-]+") && text.matches(".*[^.]\\*.*")) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "'%.200s' is a regular expression, in which * repeats only the preceding character: write '%.200s'"
                                .formatted(text, text.replaceAll("\\.?\\*", ".*")));
            }
            return pattern;
        } catch (IllegalArgumentException e) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "'%.200s' is not a valid regular expression (%s): write a pattern such as 'orders.*'"
                            .formatted(text, e.getMessage()));
        }
    }
}
