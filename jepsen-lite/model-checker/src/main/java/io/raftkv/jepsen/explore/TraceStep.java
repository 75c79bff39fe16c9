package io.raftkv.jepsen.explore;

/** An event at the server with this number, from 1. An {@link ServerEvent.Tick} happens at {@link ServerEvent#ALL}. */
record TraceStep(int server, ServerEvent event) {

    /** A line of a way. */
    String text() {
        return (server == ServerEvent.ALL ? "" : "server " + server + " ") + event.text();
    }
}
