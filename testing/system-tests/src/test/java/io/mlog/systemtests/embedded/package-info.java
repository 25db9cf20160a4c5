/** {@code mlog-test} as its users have it: its jar beside clients and JUnit of other versions. */
@NullMarked
package io.mlog.systemtests.embedded;

import org.jspecify.annotations.NullMarked;
