package io.mlog.formats.avro;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.jspecify.annotations.Nullable;

/**
 * Random schemas and values. Two generators with one seed and a little noise give similar schemas.
 */
final class RandomAvro {
    private static final List<String> LEAVES =
            List.of(
                    "'null'",
                    "'boolean'",
                    "'int'",
                    "'long'",
                    "'float'",
                    "'double'",
                    "'string'",
                    "'bytes'",
                    "{'type':'int','logicalType':'date'}",
                    "{'type':'int','logicalType':'time-millis'}",
                    "{'type':'long','logicalType':'timestamp-millis'}",
                    "{'type':'long','logicalType':'local-timestamp-nanos'}",
                    "{'type':'bytes','logicalType':'decimal','precision':30,'scale':3}",
                    "{'type':'string','z':1,'a':[2.5]}");
    private static final List<String> TEXTS =
            List.of(
                    "",
                    "a",
                    "S0",
                    "NaN",
                    "AA==",
                    "1.5",
                    "string",
                    "bytes",
                    "map",
                    "f0",
                    "2020-01-01",
                    "é€😀\n\"",
                    "a longer ASCII text");

    private static final List<Double> SPECIAL_NUMBERS =
            List.of(Double.NaN, Double.NEGATIVE_INFINITY, -0.0, 0.0, 1.0, 1.5, 0.125);

    private final Random random;
    private final Random noise;
    private final double noiseRate;
    private final List<String> records = new ArrayList<>();
    private int names;

    RandomAvro(long seed, double noiseRate) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.noise = new Random(~seed * 0xC2B2AE3D27D4EB4FL);
        this.noiseRate = noiseRate;
    }

    private int varied(int bound) {
        int usual = random.nextInt(bound);
        return noise.nextDouble() < noiseRate ? noise.nextInt(bound) : usual;
    }

    String schema() {
        return Examples.json(random.nextInt(4) == 0 ? union(3) : record(3));
    }

    /** A union whose branches often have the same JSON, or that of another branch's wrapper. */
    String ambiguousSchema() {
        return Examples.json(ambiguousUnion(2));
    }

    private String ambiguousUnion(int depth) {
        Map<String, String> branches = new LinkedHashMap<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            int kind = random.nextInt(depth == 0 ? 3 : 6);
            String inner = kind < 3 ? "" : ambiguousUnion(depth - 1);
            String name = "T" + names++;
            switch (kind) {
                case 0, 1 -> {
                    String leaf = LEAVES.get(random.nextInt(LEAVES.size()));
                    branches.put(leaf.split("'")[leaf.startsWith("{") ? 3 : 1], leaf);
                }
                case 2 ->
                        branches.put(
                                name, "{'type':'enum','name':'" + name + "','symbols':['S0']}");
                case 3 -> branches.put("map", "{'type':'map','values':" + inner + "}");
                default -> {
                    String field =
                            List.of("f0", "f0", "bytes", "map", "T" + names).get(random.nextInt(5));
                    String fields = Examples.field(field, inner);
                    if (random.nextInt(3) == 0) {
                        fields += "," + Examples.field("g", "'int','default':0");
                    }
                    branches.put(name, Examples.record("n." + name, fields));
                }
            }
        }
        return "[" + String.join(",", branches.values()) + "]";
    }

    private String type(int depth, boolean inUnion) {
        return switch (random.nextInt(depth == 0 ? 5 : 11)) {
            case 0, 1, 2 -> LEAVES.get(varied(LEAVES.size()));
            case 3 ->
                    "{'type':'enum',"
                            + name()
                            + ",'symbols':["
                            + Examples.joined(1 + varied(3), i -> "'S" + i + "'")
                            + "]"
                            + (varied(3) == 0 ? ",'default':'S0'}" : "}");
            case 4 -> "{'type':'fixed'," + name() + ",'size':" + varied(3) + "}";
            case 5 -> "{'type':'array','items':" + type(depth - 1, false) + "}";
            case 6 -> "{'type':'map','values':" + type(depth - 1, false) + "}";
            case 7, 8 -> record(depth - 1);
            default -> inUnion ? record(depth - 1) : union(depth - 1);
        };
    }

    /** Full names are unique, but simple names repeat. */
    private String name() {
        int id = names++;
        return "'name':'n"
                + id
                + ".T"
                + varied(3)
                + "'"
                + (varied(3) == 0 ? ",'aliases':['T0','T1']" : "");
    }

    private String record(int depth) {
        String name = name();
        records.add(name.split("'")[3]);
        String fields =
                Examples.joined(
                        random.nextInt(4),
                        i ->
                                Examples.field(
                                        (varied(4) == 0 ? "g" : "f") + i,
                                        type(depth, false)
                                                + (varied(3) == 0 ? ",'default':null" : "")
                                                + (varied(4) == 0
                                                        ? ",'aliases':['g" + i + "x','h']"
                                                        : "")));
        return "{'type':'record'," + name + ",'fields':[" + fields + "]}";
    }

    /** The first branch is never recursive, so that values can end. */
    private String union(int depth) {
        Map<String, String> branches = new LinkedHashMap<>();
        String recursive =
                records.isEmpty()
                        ? "'null'"
                        : "'" + records.get(random.nextInt(records.size())) + "'";
        for (int i = random.nextInt(4); i >= 0; i--) {
            int before = records.size();
            String branch = type(depth, true);
            String kind = branch.split("'")[branch.startsWith("{") ? 3 : 1];
            if (branches.putIfAbsent(
                            branch.startsWith("{'type':'" + kind + "','name'") ? branch : kind,
                            branch)
                    != null) {
                records.subList(before, records.size()).clear();
            }
        }
        if (random.nextInt(3) == 0) {
            branches.putIfAbsent(recursive.replace("'", ""), recursive);
        }
        return "[" + String.join(",", branches.values()) + "]";
    }

    /** A value as the library's generic writer takes it. */
    @Nullable Object value(Schema type, int depth) {
        return switch (type.getType()) {
            case NULL -> null;
            case BOOLEAN -> random.nextBoolean();
            case INT -> random.nextInt() >> random.nextInt(32);
            case LONG -> random.nextLong() >> random.nextInt(64);
            case FLOAT ->
                    (float)
                            floating(
                                    Float.intBitsToFloat(
                                            random.nextInt() & (-1 << random.nextInt(32))));
            case DOUBLE ->
                    floating(
                            Double.longBitsToDouble(
                                    random.nextLong() & (-1L << random.nextInt(64))));
            case STRING -> text();
            // Serializers write a decimal without padding.
            case BYTES ->
                    ByteBuffer.wrap(
                            type.getLogicalType() == null
                                    ? bytes(random.nextInt(10))
                                    : new BigInteger(bytes(1 + random.nextInt(9))).toByteArray());
            case FIXED -> new GenericData.Fixed(type, bytes(type.getFixedSize()));
            case ENUM ->
                    new GenericData.EnumSymbol(
                            type, "S" + random.nextInt(type.getEnumSymbols().size()));
            case UNION ->
                    value(
                            type.getTypes()
                                    .get(depth > 6 ? 0 : random.nextInt(type.getTypes().size())),
                            depth);
            case ARRAY -> {
                List<@Nullable Object> array = new ArrayList<>();
                for (int i = depth > 6 ? 0 : random.nextInt(4); i > 0; i--) {
                    array.add(value(type.getElementType(), depth + 1));
                }
                yield array;
            }
            case MAP -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                for (int i = depth > 6 ? 0 : random.nextInt(3); i > 0; i--) {
                    map.put(text(), value(type.getValueType(), depth + 1));
                }
                yield map;
            }
            case RECORD -> {
                var record = new GenericData.Record(type);
                type.getFields()
                        .forEach(
                                field -> record.put(field.pos(), value(field.schema(), depth + 1)));
                yield record;
            }
        };
    }

    /** JSON has only one NaN. */
    private double floating(double number) {
        return Double.isNaN(number) || random.nextInt(3) == 0
                ? SPECIAL_NUMBERS.get(random.nextInt(SPECIAL_NUMBERS.size()))
                : number;
    }

    private String text() {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    private byte[] bytes(int length) {
        var bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    byte[] mutated(byte[] bytes) {
        int length = random.nextInt(4) == 0 ? random.nextInt(bytes.length + 2) : bytes.length;
        byte[] changed = Arrays.copyOf(bytes, length);
        if (length > 0) {
            changed[random.nextInt(length)] = (byte) random.nextInt(random.nextBoolean() ? 8 : 256);
        }
        return changed;
    }
}
