package io.mlog.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/**
 * An excerpt of what the last release has shown to its users. Unlike a {@link ManualPage}, it is
 * never generated, so it does not follow a change of the code.
 *
 * @param name the name of a file in the module's {@code src/test/resources/released}
 */
public record ReleasedInterface(String name) {
    public String text() {
        try (InputStream in = ReleasedInterface.class.getResourceAsStream("/released/" + name)) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails if there is a breaking change, and says how to make one on purpose. */
    public void assertNoBreaks(List<String> breaks) {
        if (!breaks.isEmpty()) {
            throw new AssertionError(failure(String.join("\n  ", breaks)));
        }
    }

    /** The message for a test that has found a breaking change. */
    public String failure(String what) {
        return """
        This breaks programs that follow the released manual:
          %s
        Restore the behavior. To break it on purpose, edit src/test/resources/released/%s \
        and add an upgrade step to CHANGELOG.md.\
        """
                .formatted(what, name);
    }
}
