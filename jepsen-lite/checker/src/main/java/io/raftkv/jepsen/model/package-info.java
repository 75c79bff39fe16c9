/**
 * Sequential specifications of stores: {@link io.raftkv.jepsen.model.Model}s. You can write your own as a small class,
 * like {@link io.raftkv.jepsen.model.CasRegisterModel}. {@link io.raftkv.jepsen.model.Models} lists those with names on
 * the command line.
 */
package io.raftkv.jepsen.model;
