/** What the library, the client and the server share. Each of them requires the libraries of the classes that it uses. */
module io.raftkv.common {
    requires java.management;
    requires jdk.management;
    requires static info.picocli;
    requires static io.grpc;
    requires static io.netty.buffer;
    requires static io.netty.common;
    requires static io.netty.handler;
    requires static io.netty.transport;
    requires static io.netty.transport.classes.epoll;
    requires static jdk.httpserver;
    requires static org.jspecify;
    requires static org.slf4j;
    requires static org.yaml.snakeyaml;

    exports io.raftkv.raft.tls;

    // Not API. The test kit and the tester use these from the class path, to which no qualified export can reach.
    exports io.raftkv.common;
    exports io.raftkv.common.command;
    exports io.raftkv.common.tls;
}
