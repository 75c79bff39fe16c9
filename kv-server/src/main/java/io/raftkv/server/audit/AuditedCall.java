package io.raftkv.server.audit;

import com.google.protobuf.Message;
import io.raftkv.server.observe.ClientIdentity;
import org.jspecify.annotations.Nullable;

/**
 * A call of a client, as far as it has come.
 *
 * @param method the name of its method without the service, such as {@code Put}
 * @param request null if the call ended before its request was read
 * @param response the single response; null if there is none
 * @param outcome the name of its status, such as {@code OK}
 * @param error the text of the status; empty if there is none
 */
public record AuditedCall(
        ClientIdentity client,
        String method,
        @Nullable Message request,
        @Nullable Message response,
        String outcome,
        String error) {}
