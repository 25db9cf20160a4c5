package io.mlog.systemtests.architecture;

import java.io.IOException;
import java.util.List;

/** Types of each kind, for {@link PublicApiTest}. */
public final class Sample {
    private Sample() {}

    /** Others may implement it. */
    public interface Listener {
        void changed(List<String> names) throws IOException;

        default boolean isQuiet() {
            return false;
        }
    }

    /** Others may not. */
    public sealed interface Choice permits Point {}

    /** A value. */
    public record Point(int x) implements Choice {
        public static final Point ORIGIN = new Point(0);

        public static Point of(int... coordinates) {
            return new Point(coordinates[0]);
        }
    }

    record Hidden(int x) {}
}
