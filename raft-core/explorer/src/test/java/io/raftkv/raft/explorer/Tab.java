package io.raftkv.raft.explorer;

import java.io.IOException;

/** A page in any browser. */
interface Tab extends AutoCloseable {

    /** Opens a page, and waits until its scripts have run. */
    void open(String url) throws IOException;

    /** Opens a page in a further tab, which stays open until the result is closed. */
    AutoCloseable openBeside(String url) throws IOException;

    /** The value of an expression that gives a string, or promises one. */
    String evaluate(String expression) throws IOException;

    /** Gives the window this size. */
    void resize(int width, int height) throws IOException;

    /** A picture of the window as PNG. */
    byte[] picture() throws IOException;

    @Override
    void close();
}
