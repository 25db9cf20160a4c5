package io.mlog.console.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LineDiffTest {
    @Test
    void distantChangesAreSeparateHunksWithThreeLinesOfContext() {
        List<String> from = numbers(1, 20);
        List<String> to = new ArrayList<>(from);
        to.set(1, "two");
        to.add(15, "new");

        assertThat(LineDiff.between(from, to))
                .containsExactly(
                        new LineDiff.Hunk(
                                "@@ -1,5 +1,5 @@", List.of(" 1", "-2", "+two", " 3", " 4", " 5")),
                        new LineDiff.Hunk(
                                "@@ -13,6 +13,7 @@",
                                List.of(" 13", " 14", " 15", "+new", " 16", " 17", " 18")));
        assertThat(LineDiff.between(from, from)).isEmpty();
        assertThat(LineDiff.between(List.of(), List.of("a")))
                .containsExactly(new LineDiff.Hunk("@@ -0,0 +1,1 @@", List.of("+a")));
    }

    @Test
    void aDiffTurnsOneTextIntoTheOtherWithTheFewestEdits() {
        Random random = new Random(34);
        for (int round = 0; round < 2000; round++) {
            List<String> from = randomLines(random);
            List<String> to = round % 2 == 0 ? randomLines(random) : edited(from, random);

            List<LineDiff.Hunk> hunks = LineDiff.between(from, to);

            assertThat(applied(hunks, from)).as("from %s", from).isEqualTo(to);
            assertThat(edits(hunks))
                    .as("from %s to %s", from, to)
                    .isEqualTo(from.size() + to.size() - 2L * commonLines(from, to));
        }
    }

    @Test
    void beyondTheLimitTheTextIsReplacedAsAWhole() {
        List<String> from = numbers(1, 100_000);
        List<String> to = new ArrayList<>(from);
        for (int line = 10; line <= 99_990; line += 10) {
            to.set(line, "changed");
        }

        List<LineDiff.Hunk> hunks = LineDiff.between(from, to);

        assertThat(hunks)
                .extracting(LineDiff.Hunk::header)
                .containsExactly("@@ -1,100000 +1,100000 @@");
        assertThat(applied(hunks, from).equals(to)).isTrue();
    }

    @Test
    void aChangedReferenceIsADifference() {
        Schema older = new Schema("AVRO", List.of(new Schema.Reference("A", "a", 1)), "\"A\"");
        Schema newer = new Schema("AVRO", List.of(new Schema.Reference("A", "a", 2)), "\"A\"");

        assertThat(newer.changesSince(older).getFirst().lines())
                .containsExactly(" \"A\"", "-reference A=a:1", "+reference A=a:2");
    }

    private static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList();
    }

    private static List<String> randomLines(Random random) {
        return random.ints(random.nextInt(40), 0, 4).mapToObj(Integer::toString).toList();
    }

    private static List<String> edited(List<String> lines, Random random) {
        List<String> edited = new ArrayList<>(lines);
        edited.removeIf(_ -> random.nextInt(15) == 0);
        edited.add(random.nextInt(edited.size() + 1), "new");
        return edited;
    }

    private static long edits(List<LineDiff.Hunk> hunks) {
        return hunks.stream()
                .flatMap(hunk -> hunk.lines().stream())
                .filter(line -> !line.startsWith(" "))
                .count();
    }

    private static List<String> applied(List<LineDiff.Hunk> hunks, List<String> from) {
        List<String> result = new ArrayList<>();
        int next = 0;
        for (LineDiff.Hunk hunk : hunks) {
            int start = Math.max(0, Integer.parseInt(hunk.header().split("[-,]", -1)[1]) - 1);
            result.addAll(from.subList(next, start));
            next = start;
            for (String line : hunk.lines()) {
                if (!line.startsWith("+")) {
                    assertThat(line.substring(1)).isEqualTo(from.get(next++));
                }
                if (!line.startsWith("-")) {
                    result.add(line.substring(1));
                }
            }
        }
        result.addAll(from.subList(next, from.size()));
        return result;
    }

    private static int commonLines(List<String> a, List<String> b) {
        int[][] longest = new int[a.size() + 1][b.size() + 1];
        for (int i = 1; i <= a.size(); i++) {
            for (int j = 1; j <= b.size(); j++) {
                longest[i][j] =
                        a.get(i - 1).equals(b.get(j - 1))
                                ? longest[i - 1][j - 1] + 1
                                : Math.max(longest[i - 1][j], longest[i][j - 1]);
            }
        }
        return longest[a.size()][b.size()];
    }
}
