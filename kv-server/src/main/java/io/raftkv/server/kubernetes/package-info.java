/**
 * What the pods of the Helm chart run besides the server: {@code kvutl statefulset shrink}. The server itself knows
 * nothing of Kubernetes.
 */
package io.raftkv.server.kubernetes;
