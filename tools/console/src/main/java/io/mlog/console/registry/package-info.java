/**
 * The schema registry as the console and the commands use it: typed requests of its REST API,
 * encoding of values, and differences between versions. Schemas are only text here; the brokers
 * parse them. The console and {@code cli} may import this package.
 */
@NullMarked
package io.mlog.console.registry;

import org.jspecify.annotations.NullMarked;
