/** Ordinary operator mistakes, made on real brokers. */
@NullMarked
package io.mlog.systemtests.mistakes;

import org.jspecify.annotations.NullMarked;
