/**
 * Puts the broker and its libraries into the jar of {@code mlog-test}. A program of the build,
 * which the jar does not contain. Imports {@code io.mlog.embedded} only.
 */
@NullMarked
package io.mlog.embedded.pack;

import org.jspecify.annotations.NullMarked;
