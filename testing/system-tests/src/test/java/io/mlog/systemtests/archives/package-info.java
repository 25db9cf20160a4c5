/**
 * Tests that the stored data of every release opens whole, and the program that archives that data.
 */
@NullMarked
package io.mlog.systemtests.archives;

import org.jspecify.annotations.NullMarked;
