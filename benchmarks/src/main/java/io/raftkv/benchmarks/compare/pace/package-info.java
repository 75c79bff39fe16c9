/**
 * {@code benchmarks/bin/compare pace}: compares this project's server with etcd at the pace of real use, where requests
 * arrive one at a time and nothing can be batched.
 */
package io.raftkv.benchmarks.compare.pace;
