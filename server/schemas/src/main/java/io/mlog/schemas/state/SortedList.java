package io.mlog.schemas.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * An index that takes about 6 bytes for each element, where a tree takes 40. Equal elements keep
 * the order in which they were added. One thread.
 */
final class SortedList<T> {
    private final Comparator<T> order;
    private final List<T> elements = new ArrayList<>();

    SortedList(Comparator<T> order) {
        this.order = order;
    }

    /** A view that is valid until the next change. */
    List<T> all() {
        return Collections.unmodifiableList(elements);
    }

    /**
     * The same for the elements with one key.
     *
     * @param position compares an element with that key
     */
    List<T> range(ToIntFunction<T> position) {
        return all().subList(firstWith(position, 0), firstWith(position, 1));
    }

    void add(T element) {
        elements.add(firstWith(each -> order.compare(each, element), 1), element);
    }

    void remove(T element) {
        elements.subList(firstWith(each -> order.compare(each, element), 0), elements.size())
                .remove(element);
    }

    void removeRange(ToIntFunction<T> position) {
        elements.subList(firstWith(position, 0), firstWith(position, 1)).clear();
    }

    void clear() {
        elements.clear();
    }

    private int firstWith(ToIntFunction<T> position, int atLeast) {
        int low = 0;
        int high = elements.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (position.applyAsInt(elements.get(middle)) < atLeast) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
