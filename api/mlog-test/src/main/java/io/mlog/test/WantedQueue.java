package io.mlog.test;

import java.util.Map;

/** A queue that a test has declared, with the group configs that replace the defaults. */
record WantedQueue(String topic, String group, Map<String, String> configs) {}
