package io.mlog.groups.journal;

import java.util.Arrays;

/**
 * A fixed number of longs for each of some partitions of a topic, in two sorted arrays. Its size
 * depends on the number of rows, not on the highest partition. Not thread-safe.
 */
public final class PartitionTable {
    private final int columns;
    private int[] partitions = new int[1];
    private long[] values;
    private int size;

    public PartitionTable(int columns) {
        this.columns = columns;
        values = new long[columns];
    }

    public int size() {
        return size;
    }

    /**
     * The partition's row; negative when it has none. Adding or removing a row moves the others.
     */
    public int find(int partition) {
        return Arrays.binarySearch(partitions, 0, size, partition);
    }

    public int partition(int row) {
        return partitions[row];
    }

    public long value(int row, int column) {
        return values[row * columns + column];
    }

    public void set(int row, int column, long value) {
        values[row * columns + column] = value;
    }

    /**
     * Adds a row for a partition that has none, and returns the row. The caller sets its values.
     */
    public int add(int partition) {
        int row = -find(partition) - 1;
        if (size == partitions.length) {
            resize(size + size / 4 + 1);
        }
        move(row, row + 1);
        size++;
        partitions[row] = partition;
        return row;
    }

    public void remove(int row) {
        move(row + 1, row);
        size--;
        if (size < partitions.length / 2) {
            resize(size + 1);
        }
    }

    private void move(int from, int to) {
        System.arraycopy(partitions, from, partitions, to, size - from);
        System.arraycopy(values, from * columns, values, to * columns, (size - from) * columns);
    }

    private void resize(int rows) {
        partitions = Arrays.copyOf(partitions, rows);
        values = Arrays.copyOf(values, rows * columns);
    }
}
