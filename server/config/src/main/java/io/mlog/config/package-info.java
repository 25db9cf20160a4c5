/**
 * The configuration: one table of settings, the three sources of values, and one checked record per
 * component. Everything in the broker may import it; it imports only {@code model}.
 */
@NullMarked
package io.mlog.config;

import org.jspecify.annotations.NullMarked;
