package io.mlog.core.metadata.codec;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.LinksImage;
import io.mlog.model.TopicId;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * A {@link LinksImage} as bytes. Every record has its fields in the order of their declaration, and
 * a constant is its name. Maps by topic ID are in the order of the ID's two signed halves.
 */
final class LinkFields {
    private static final int LEAST_ENTRY_BYTES = 2 * Integer.BYTES;
    private static final Comparator<TopicId> BY_BITS =
            Comparator.comparingLong(TopicId::mostSignificantBits)
                    .thenComparingLong(TopicId::leastSignificantBits);

    // The bits of the byte that precedes a topic's returned offsets.
    private static final int ROLLED_BACK = 1;
    private static final int HAS_RETURNED = 2;

    private LinkFields() {}

    static void put(LinksImage links, FieldWriter out) {
        putByName(links.byName(), link -> put(link, out), out);
        putById(links.topics(), topic -> put(topic, out), out);
        putByName(links.copiedAccess(), access -> AccessFields.put(access.asEdits(), out), out);
        putByName(links.movedGroups(), groups -> putGroups(groups, out), out);
        putById(links.fences(), out::putText, out);
        putById(links.deletedTopics(), out::putText, out);
        putById(links.promotionEpochs(), out::putInt, out);
        out.putInt(links.firstEpoch());
    }

    static LinksImage takeImage(FieldReader in) {
        return new LinksImage(
                in.takeMap(LEAST_ENTRY_BYTES, in::takeText, () -> takeLink(in)),
                in.takeMap(LEAST_ENTRY_BYTES, in::takeTopicId, () -> takeTopic(in)),
                in.takeMap(
                        LEAST_ENTRY_BYTES,
                        in::takeText,
                        () -> AccessImage.EMPTY.with(AccessFields.take(in))),
                in.takeMap(LEAST_ENTRY_BYTES, in::takeText, () -> takeGroups(in)),
                in.takeMap(LEAST_ENTRY_BYTES, in::takeTopicId, in::takeText),
                in.takeMap(LEAST_ENTRY_BYTES, in::takeTopicId, in::takeText),
                in.takeMap(LEAST_ENTRY_BYTES, in::takeTopicId, in::takeInt),
                in.takeInt());
    }

    static void put(Link link, FieldWriter out) {
        out.putText(link.name());
        out.putText(link.sourceClusterId());
        out.putByte(link.sourceIsMlog() ? 1 : 0);
        out.putList(link.bootstrap(), out::putAddress);
        out.putTexts(link.properties());
        out.putText(link.secrets().encrypted());
        out.putList(link.include(), out::putText);
        out.putList(link.exclude(), out::putText);
        out.putLong(link.bytesPerSecond());
        out.putByte(link.paused() ? 1 : 0);
    }

    static Link takeLink(FieldReader in) {
        return new Link(
                in.takeText(),
                in.takeText(),
                in.takeFlag(),
                in.takeList(LEAST_ENTRY_BYTES, in::takeAddress),
                in.takeTexts(),
                new Link.Secrets(in.takeText()),
                in.takeList(Integer.BYTES, in::takeText),
                in.takeList(Integer.BYTES, in::takeText),
                in.takeLong(),
                in.takeFlag());
    }

    private static void put(LinkedTopic topic, FieldWriter out) {
        out.putTopicId(topic.id());
        out.putText(topic.link());
        out.putText(topic.state().name());
        out.putByte(topic.failedOver() ? 1 : 0);
        out.putInt(topic.promotionEpoch());
        out.putList(topic.cutoverOffsets(), out::putLong);
        boolean returned = !topic.returnedOffsets().isEmpty();
        out.putByte((topic.rolledBack() ? ROLLED_BACK : 0) | (returned ? HAS_RETURNED : 0));
        if (returned) {
            out.putList(topic.returnedOffsets(), out::putLong);
        }
        out.putMap(
                topic.stopped(),
                (partition, stop) -> {
                    out.putInt(partition);
                    put(stop, out);
                });
        putTruncations(topic.truncations(), out);
        out.putOptional(topic.sourceFence().orElse(null), fence -> put(fence, out));
    }

    private static LinkedTopic takeTopic(FieldReader in) {
        TopicId id = in.takeTopicId();
        String link = in.takeText();
        LinkState state = takeConstant(LinkState.class, in);
        boolean failedOver = in.takeFlag();
        int promotionEpoch = in.takeInt();
        List<Long> cutoverOffsets = in.takeList(Long.BYTES, in::takeLong);
        byte rollback = in.takeByte();
        if ((rollback & ~(ROLLED_BACK | HAS_RETURNED)) != 0) {
            throw in.damaged("invalid rollback flags " + rollback);
        }
        return new LinkedTopic(
                id,
                link,
                state,
                failedOver,
                promotionEpoch,
                cutoverOffsets,
                (rollback & ROLLED_BACK) != 0,
                (rollback & HAS_RETURNED) == 0 ? List.of() : in.takeList(Long.BYTES, in::takeLong),
                in.takeMap(LEAST_ENTRY_BYTES, in::takeInt, () -> takeStop(in)),
                takeTruncations(in),
                Optional.ofNullable(in.takeOptional(() -> takeFence(in))));
    }

    static void put(LinkedTopic.Stop stop, FieldWriter out) {
        out.putText(stop.cause().name());
        out.putLong(stop.offset());
        out.putText(stop.message());
    }

    static LinkedTopic.Stop takeStop(FieldReader in) {
        return new LinkedTopic.Stop(
                takeConstant(LinkedTopic.StopCause.class, in), in.takeLong(), in.takeText());
    }

    static void put(LinkedTopic.Fence fence, FieldWriter out) {
        out.putText(fence.method().name());
        out.putOptional(fence.previous().orElse(null), out::putText);
    }

    static LinkedTopic.Fence takeFence(FieldReader in) {
        return new LinkedTopic.Fence(
                takeConstant(LinkedTopic.FenceMethod.class, in),
                Optional.ofNullable(in.takeOptional(in::takeText)));
    }

    static void putTruncations(Map<Integer, LinkedTopic.Truncation> truncations, FieldWriter out) {
        out.putMap(
                truncations,
                (partition, truncation) -> {
                    out.putInt(partition);
                    out.putLong(truncation.offset());
                    out.putLong(truncation.saveFrom());
                });
    }

    static Map<Integer, LinkedTopic.Truncation> takeTruncations(FieldReader in) {
        return in.takeMap(
                LEAST_ENTRY_BYTES,
                in::takeInt,
                () -> new LinkedTopic.Truncation(in.takeLong(), in.takeLong()));
    }

    static void putGroups(Set<String> groups, FieldWriter out) {
        out.putList(new TreeSet<>(groups), out::putText);
    }

    static Set<String> takeGroups(FieldReader in) {
        return Set.copyOf(in.takeList(Integer.BYTES, in::takeText));
    }

    private static <V> void putByName(Map<String, V> map, Consumer<V> put, FieldWriter out) {
        out.putMap(
                map,
                (name, value) -> {
                    out.putText(name);
                    put.accept(value);
                });
    }

    private static <V> void putById(Map<TopicId, V> map, Consumer<V> put, FieldWriter out) {
        out.putList(
                map.entrySet().stream().sorted(Map.Entry.comparingByKey(BY_BITS)).toList(),
                entry -> {
                    out.putTopicId(entry.getKey());
                    put.accept(entry.getValue());
                });
    }

    private static <E extends Enum<E>> E takeConstant(Class<E> type, FieldReader in) {
        String name = in.takeText();
        return EnumSet.allOf(type).stream()
                .filter(constant -> constant.name().equals(name))
                .findAny()
                .orElseThrow(() -> in.damaged("the unknown constant " + name));
    }
}
