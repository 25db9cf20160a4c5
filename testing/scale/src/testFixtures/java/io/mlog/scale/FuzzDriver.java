package io.mlog.scale;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs a {@link FuzzTarget} in Jazzer, which finds these methods by their names. One thread. */
public final class FuzzDriver {
    private static @Nullable FuzzTarget target;

    private FuzzDriver() {}

    /** Takes the target's class, and the corpus directory to which it adds the seeds. */
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        var constructor = Class.forName(arguments[0]).getDeclaredConstructor();
        constructor.setAccessible(true);
        target = (FuzzTarget) constructor.newInstance();
        // This also instruments most classes before the time limit for an input applies.
        target.checkSeeds();
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(Path.of(arguments[1], "seed-" + i), seeds.get(i));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (input.length > 0) {
            Objects.requireNonNull(target).accepts(input.clone());
        }
    }
}
