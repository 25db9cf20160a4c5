/** Tests of the schema registry in real brokers. */
@NullMarked
package io.mlog.systemtests.schemas;

import org.jspecify.annotations.NullMarked;
