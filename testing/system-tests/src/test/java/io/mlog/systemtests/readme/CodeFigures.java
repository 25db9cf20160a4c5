package io.mlog.systemtests.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.Setting;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads figures from the product as counts, bytes, milliseconds or fractions. Reflection lets the
 * constants stay private. An expression joins numbers and the following operands with {@code +},
 * {@code *} and {@code /}, and is evaluated from left to right.
 *
 * <pre>
 * KafkaLimits.DEFAULTS.maxFetchBytes  fields; a package may precede the class, as in rpc.FetchHandler
 * Settings.MAX_CONNECTIONS            the default of a setting
 * topic:max.message.bytes             the default of a topic config
 * launcher:MaxRAMPercentage           the last value of that name in bin/mlog
 * MemoryKind.WORK                     the share in a container of 512 MiB
 * MemoryBudget.totalBytes()           a field or method of that container's budget
 * RestMemory.reads.limitBytes         the same for a class that is constructed from the budget
 * </pre>
 */
final class CodeFigures {
    /** What the serial collector reports for a heap of 256 MiB: it omits one survivor space. */
    private static final long SMALL_HEAP_BYTES = 259_522_560;

    private static final List<String> CLASSES = classNames();
    private static final MemoryBudget BUDGET = smallBudget();

    private CodeFigures() {}

    static double evaluate(String expression) {
        List<String> words = List.of(expression.split(" "));
        try {
            double result = operand(words.getFirst());
            for (int i = 1; i < words.size(); i += 2) {
                double next = operand(words.get(i + 1));
                result =
                        switch (words.get(i)) {
                            case "+" -> result + next;
                            case "*" -> result * next;
                            case "/" -> result / next;
                            default ->
                                    throw new AssertionError("unknown operator in " + expression);
                        };
            }
            return result;
        } catch (ReflectiveOperationException | IOException e) {
            throw new AssertionError("cannot read " + expression, e);
        }
    }

    private static double operand(String word) throws ReflectiveOperationException, IOException {
        String name = word.substring(word.indexOf(':') + 1);
        if (Character.isDigit(word.charAt(0))) {
            return Double.parseDouble(word);
        } else if (word.startsWith("topic:")) {
            return Double.parseDouble(TopicConfigs.known(name).defaultValue());
        } else if (word.startsWith("launcher:")) {
            return ofLauncher(name) * unitOf(name);
        }
        return switch (follow(name)) {
            case Duration duration -> (double) duration.toMillis();
            case MemoryKind kind -> (double) BUDGET.shareBytes(kind);
            case Setting<?> setting -> Double.parseDouble(setting.defaultText().orElseThrow());
            case Number number -> number.doubleValue() * unitOf(name);
            default -> throw new AssertionError(name + " is not a number");
        };
    }

    private static double unitOf(String name) {
        if (name.toLowerCase(Locale.ROOT).contains("percent")) {
            return 0.01;
        } else if (name.endsWith("_SECONDS")) {
            return 1000;
        }
        return name.endsWith("_NANOS") ? 1e-6 : 1;
    }

    private static double ofLauncher(String name) throws IOException {
        List<MatchResult> values =
                Pattern.compile(name + "=(\\d+)([kmg]?)")
                        .matcher(Files.readString(Path.of(Checkout.bin("mlog"))))
                        .results()
                        .toList();
        assertThat(values).as("%s in bin/mlog", name).isNotEmpty();
        MatchResult last = values.getLast();
        return Double.parseDouble(last.group(1)) * Math.pow(1024, " kmg".indexOf(last.group(2)));
    }

    private static Object follow(String path) throws ReflectiveOperationException {
        String className = path.replaceFirst("([A-Z][^.]*).*", "$1");
        Object value = classNamed(className);
        for (String name : path.substring(className.length() + 1).split("\\.", -1)) {
            Class<?> type = value instanceof Class<?> named ? named : value.getClass();
            if (name.endsWith("()")) {
                value =
                        opened(type.getDeclaredMethod(name.replace("()", "")))
                                .invoke(instance(value));
            } else {
                Field field = opened(type.getDeclaredField(name));
                value = field.get(Modifier.isStatic(field.getModifiers()) ? null : instance(value));
            }
        }
        return value;
    }

    private static Object instance(Object owner) throws ReflectiveOperationException {
        if (owner instanceof Class<?> type) {
            return type == MemoryBudget.class
                    ? BUDGET
                    : opened(type.getDeclaredConstructor(MemoryBudget.class)).newInstance(BUDGET);
        }
        return owner;
    }

    private static <T extends AccessibleObject> T opened(T member) {
        member.setAccessible(true);
        return member;
    }

    private static Class<?> classNamed(String name) throws ClassNotFoundException {
        String outer = name.replaceFirst("\\$.*", "");
        List<String> found = CLASSES.stream().filter(each -> each.endsWith("." + outer)).toList();
        assertThat(found).as("classes named %s", outer).hasSize(1);
        return Class.forName(found.getFirst() + name.substring(outer.length()));
    }

    private static MemoryBudget smallBudget() {
        try {
            Class<?> type = classNamed("ProcessMemory");
            Object process =
                    opened(type.getDeclaredConstructor(long.class, long.class))
                            .newInstance(512L << 20, 256L << 20);
            long offHeapBytes =
                    (long) opened(type.getDeclaredMethod("offHeapBytes")).invoke(process);
            return new MemoryBudget(
                    MemoryBudget.forHeap(SMALL_HEAP_BYTES), offHeapBytes, Runnable::run);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> classNames() {
        List<String> names = new ArrayList<>();
        try {
            for (Path module : Checkout.modules()) {
                Path sources = module.resolve("src/main/java");
                if (Files.isDirectory(sources)
                        && !module.startsWith(Checkout.root().resolve("testing"))) {
                    try (Stream<Path> files = Files.walk(sources)) {
                        files.map(file -> sources.relativize(file).toString())
                                .forEach(file ->
                                        names.add(file.replace(".java", "").replace('/', '.')));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return names;
    }
}
