package io.raftkv.jepsen.explore;

/** An event at the server with this number, from 1. An {@link Event.Tick} happens at {@link Event#ALL}. */
record Happened(int server, Event event) {

    /** A line of a way. */
    String text() {
        return (server == Event.ALL ? "" : "server " + server + " ") + event.text();
    }
}
