package io.mlog.core.packed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackedTableTest {
    @ParameterizedTest(name = "seed {0}, {1} keys, values of up to {2} bytes")
    @CsvSource({"1,1,4", "2,3,200", "3,12,0", "4,40,70", "5,300,20", "6,3000,10", "7,20,9000"})
    void randomOperationsGiveTheSameEntriesAndOrderAsALinkedMap(long seed, int keys, int longest) {
        Random random = new Random(seed);
        PackedTable table = new PackedTable(random.nextLong());
        LinkedHashMap<String, String> model = new LinkedHashMap<>();
        String key = "";
        for (int step = 0; step < 10_000; step++) {
            // A repeated key replaces the last entry in place, which is a path of its own.
            key = random.nextInt(4) == 0 ? key : keyOf(random.nextInt(keys));
            int choice = random.nextInt(1000);
            if (choice < 700) {
                byte[] value = new byte[random.nextInt(longest + 1)];
                random.nextBytes(value);
                put(table, key, value);
                model.putLast(key, new String(value, ISO_8859_1));
            } else if (choice < 900) {
                int position = find(table, key);
                assertThat(position == PackedTable.NONE ? null : value(table, position))
                        .as("step %d", step)
                        .isEqualTo(model.remove(key));
                if (position != PackedTable.NONE) {
                    table.remove(position);
                }
            } else if (choice < 950) {
                if (model.pollFirstEntry() != null) {
                    table.remove(table.first());
                }
            } else if (choice < 951) {
                for (int at = table.first(); at != PackedTable.NONE; at = table.next(at)) {
                    if (random.nextInt(4) > 0) {
                        model.remove(new String(table.key(at), ISO_8859_1));
                        table.remove(at);
                    }
                }
            } else if (choice < 990) {
                table.trim();
            } else {
                assertSame(table, model);
            }
            assertThat(table.size()).as("step %d", step).isEqualTo(model.size());
        }
        assertSame(table, model);
    }

    @Test
    void aCopyForReadingIsNotAffectedByLaterChanges() {
        PackedTable table = filled(100);
        table.remove(table.first());
        List<Map.Entry<String, String>> before = entries(table);

        PackedTable copy = table.copyForReading();
        for (int i = 0; i < 1000; i++) {
            put(table, keyOf(i % 100), new byte[] {9});
        }

        assertThat(entries(copy)).hasSize(99).isEqualTo(before);
    }

    @Test
    void replacingEntriesDoesNotGrowTheTableAndTrimReleasesRemovedOnes() {
        PackedTable table = filled(5000);
        for (int i = 0; i < 50_000; i++) {
            put(table, keyOf(i % 5000), new byte[10]);
        }
        long full = table.heapBytes();
        assertThat(full).isBetween(table.neededBytes() * 8 / 10, table.neededBytes() * 11 / 10);

        while (table.size() > 100) {
            table.remove(table.first());
        }
        table.trim();

        assertThat(table.heapBytes()).isLessThan(full / 20);
    }

    @Test
    void numbersAreReadAsTheyWereWritten() {
        long[] numbers = {0, 1, -1, 63, 64, -65, 127, 128, Long.MAX_VALUE, Long.MIN_VALUE};
        Packer value = new Packer(0);
        for (long number : numbers) {
            value.signed(number).unsigned(number);
        }
        PackedTable table = new PackedTable(0);
        table.put(new Packer(0), value);

        Unpacker in = table.value(table.first());
        for (long number : numbers) {
            assertThat(List.of(in.signed(), in.unsigned())).containsOnly(number);
        }
    }

    /** Includes the empty key, and keys whose length takes two bytes. */
    private static String keyOf(int number) {
        return number == 0 ? "" : number + (number % 37 == 2 ? "\u00ff".repeat(130) : "");
    }

    private static PackedTable filled(int keys) {
        PackedTable table = new PackedTable(1);
        for (int i = 0; i < keys; i++) {
            put(table, keyOf(i), new byte[10]);
        }
        return table;
    }

    private static void put(PackedTable table, String key, byte[] value) {
        Packer packed = new Packer(8).unsigned(value.length);
        for (byte each : value) {
            packed.oneByte(each);
        }
        table.put(Packer.of(key.getBytes(ISO_8859_1)), packed);
    }

    private static int find(PackedTable table, String key) {
        return table.find(Packer.of(key.getBytes(ISO_8859_1)));
    }

    private static String value(PackedTable table, int position) {
        Unpacker in = table.value(position);
        byte[] bytes = new byte[(int) in.unsigned()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) in.oneByte();
        }
        return new String(bytes, ISO_8859_1);
    }

    private static List<Map.Entry<String, String>> entries(PackedTable table) {
        List<Map.Entry<String, String>> all = new ArrayList<>();
        for (int at = table.first(); at != PackedTable.NONE; at = table.next(at)) {
            all.add(Map.entry(new String(table.key(at), ISO_8859_1), value(table, at)));
        }
        return all;
    }

    private static void assertSame(PackedTable table, Map<String, String> model) {
        assertThat(entries(table)).isEqualTo(List.copyOf(model.entrySet()));
        model.forEach((key, value) -> assertThat(value(table, find(table, key))).isEqualTo(value));
    }
}
