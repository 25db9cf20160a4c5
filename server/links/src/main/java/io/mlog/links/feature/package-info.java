/**
 * Connects the links to the broker: their start, their requests and the rounds of the controller.
 */
@NullMarked
package io.mlog.links.feature;

import org.jspecify.annotations.NullMarked;
