/**
 * Connects the schema registry to its topic and to the other brokers. Only the broker's start
 * imports it.
 */
@NullMarked
package io.mlog.schemas.feature;

import org.jspecify.annotations.NullMarked;
