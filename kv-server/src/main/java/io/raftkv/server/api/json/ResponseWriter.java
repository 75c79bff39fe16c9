package io.raftkv.server.api.json;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpResponse;

/** Writes the response to one HTTP request, in HTTP/1.1 or HTTP/2. Belongs to the connection's event loop. */
interface ResponseWriter {

    /** Begins the response. Without a length among the headers, it is a stream. */
    void head(HttpResponse head);

    /** Sends and releases a part of the body. Runs {@code sent} when it has left, and never if the client is gone. */
    void content(ByteBuf content, boolean isLast, Runnable sent);

    /** Sets whether the client may go on sending its request. */
    void setReading(boolean isReading);
}
