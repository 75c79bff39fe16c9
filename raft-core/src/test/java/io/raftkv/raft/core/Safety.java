package io.raftkv.raft.core;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the test of a rule without which Raft can lose or invent data. The judge of the exercises calls a core that fails
 * it unsafe. The mark stands before {@code @Test}.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.METHOD)
@interface Safety {}
