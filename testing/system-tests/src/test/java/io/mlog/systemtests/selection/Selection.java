package io.mlog.systemtests.selection;

import io.mlog.systemtests.selection.SelectionTable.Area;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Decides which system tests CI runs for a commit, besides the cases that always run. It does no
 * I/O, and does not change after its construction.
 *
 * <p>All tests are divided into shares of about equal cost. The commit's share is reserved first,
 * so that consecutive commits run every test whatever they change. The rest of the budget goes to
 * the changed tests, then to the affected tests, and then to the next shares.
 */
final class Selection {
    enum Reason {
        SHARE,
        CHANGED,
        AFFECTED,
        NEXT_SHARES
    }

    /** The tests of other modules run anyway, and affect no system test. */
    private static final Pattern MODULE_TEST =
            Pattern.compile("^(api|server|tools)/[^/]+/src/test/");

    private final List<SystemTest> tests;
    private final List<List<SystemTest>> shares;
    private final int share;
    private final List<Area> affectedAreas = new ArrayList<>();
    private final Map<SystemTest, Reason> selected = new LinkedHashMap<>();
    private int remainingCpuSeconds;

    Selection(SelectionTable table, List<SystemTest> all, Commit commit) {
        tests = all.stream().filter(test -> !table.always().contains(test.name())).toList();
        shares = divide(tests, table.shareCpuSeconds());
        share = commit.number() % shares.size();
        remainingCpuSeconds = table.budgetCpuSeconds();

        shares.get(share).forEach(test -> add(test, Reason.SHARE));
        tests.stream()
                .filter(test -> commit.changedFiles().contains(test.file()))
                .sorted(SystemTest.CHEAPEST_FIRST)
                .forEach(test -> addIfItFits(test, Reason.CHANGED));
        addAffected(table.areas(), commit.changedFiles());
        for (int next = share + 1; next < share + shares.size(); next++) {
            shares.get(next % shares.size()).forEach(test -> addIfItFits(test, Reason.NEXT_SHARES));
        }
    }

    /**
     * Gives the most expensive remaining test to the cheapest share, which also mixes the areas.
     */
    private static List<List<SystemTest>> divide(List<SystemTest> tests, int shareCpuSeconds) {
        List<List<SystemTest>> shares = new ArrayList<>();
        do {
            shares.add(new ArrayList<>());
        } while (shares.size() * shareCpuSeconds < SystemTest.totalCpuSeconds(tests));
        for (SystemTest test :
                tests.stream().sorted(SystemTest.CHEAPEST_FIRST.reversed()).toList()) {
            Collections.min(shares, Comparator.comparingInt(SystemTest::totalCpuSeconds)).add(test);
        }
        return shares;
    }

    /** The tests of an area that wait for a part of the budget. */
    private static final class Claim {
        final Deque<SystemTest> waiting;
        final long changedFiles;
        int spentCpuSeconds;

        Claim(List<SystemTest> tests, long changedFiles) {
            this.waiting = new ArrayDeque<>(tests);
            this.changedFiles = changedFiles;
        }

        double cpuSecondsPerFile() {
            return (double) spentCpuSeconds / changedFiles;
        }
    }

    /** Divides the remaining budget among the areas, in proportion to their changed files. */
    private void addAffected(List<Area> areas, List<String> changedFiles) {
        List<Claim> claims = new ArrayList<>();
        List<String> sources = changedFiles.stream().filter(Selection::isSource).toList();
        for (Area area : areas) {
            long count = sources.stream().filter(area::contains).count();
            if (count > 0) {
                affectedAreas.add(area);
                claims.add(new Claim(area.testsAmong(tests), count));
            }
        }
        claims.sort(Comparator.comparingLong(claim -> -claim.changedFiles));
        claims.add(new Claim(usersOfTestClasses(changedFiles), 1));
        claims.removeIf(claim -> claim.waiting.isEmpty());
        while (!claims.isEmpty()) {
            Claim next =
                    Collections.min(claims, Comparator.comparingDouble(Claim::cpuSecondsPerFile));
            SystemTest test = next.waiting.removeFirst();
            if (addIfItFits(test, Reason.AFFECTED)) {
                next.spentCpuSeconds += test.cpuSeconds();
            }
            if (next.waiting.isEmpty()) {
                claims.remove(next);
            }
        }
    }

    /** Whether the table decides what a change of this file affects. */
    static boolean isSource(String file) {
        return !file.startsWith(SystemTest.DIRECTORY) && !MODULE_TEST.matcher(file).find();
    }

    /** Returns the tests whose sources name a changed class of the system tests. */
    private List<SystemTest> usersOfTestClasses(List<String> changedFiles) {
        List<Pattern> names =
                changedFiles.stream()
                        .filter(file -> file.startsWith(SystemTest.DIRECTORY))
                        .map(file -> file.replaceAll(".*/|\\.java$", ""))
                        .map(name -> Pattern.compile("\\b" + Pattern.quote(name) + "\\b"))
                        .toList();
        return tests.stream()
                .filter(test -> names.stream().anyMatch(name -> name.matcher(test.source()).find()))
                .sorted(SystemTest.CHEAPEST_FIRST)
                .toList();
    }

    private boolean addIfItFits(SystemTest test, Reason reason) {
        boolean fits = !selected.containsKey(test) && test.cpuSeconds() <= remainingCpuSeconds;
        if (fits) {
            add(test, reason);
        }
        return fits;
    }

    private void add(SystemTest test, Reason reason) {
        selected.put(test, reason);
        remainingCpuSeconds -= test.cpuSeconds();
    }

    List<SystemTest> selected() {
        return tests.stream().filter(selected::containsKey).toList();
    }

    List<SystemTest> selected(Reason reason) {
        return tests.stream().filter(test -> selected.get(test) == reason).toList();
    }

    List<SystemTest> omitted() {
        return tests.stream().filter(test -> !selected.containsKey(test)).toList();
    }

    /** Returns the affected areas of which a test is omitted. */
    List<Area> incompleteAreas() {
        return affectedAreas.stream()
                .filter(area -> !area.testsAmong(omitted()).isEmpty())
                .toList();
    }

    /** The number of the commit's share, from 1. */
    int shareNumber() {
        return share + 1;
    }

    int shareCount() {
        return shares.size();
    }
}
