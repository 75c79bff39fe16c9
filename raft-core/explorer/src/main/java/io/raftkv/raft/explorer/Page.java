package io.raftkv.raft.explorer;

import io.raftkv.raft.core.RaftConfig.Elections;
import io.raftkv.raft.playback.view.Explorer;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSExport;

/** What the scripts of the page can call. */
public final class Page {

    private static @Nullable Explorer explorer;
    private static Elections elections = Elections.WITH_PRE_VOTE;
    private static String injected = "";

    private Page() {}

    /** Whether the current run has this injected bug. The core of the page asks in each method that an injected bug changes. */
    public static boolean isInjected(String bug) {
        return injected.equals(bug);
    }

    /** Begins a run and returns its first view. {@code bug} is empty for none; {@code election} names an {@link Elections}. */
    @JSExport
    public static String begin(int size, String election, String bug) {
        elections = Elections.valueOf(election);
        injected = bug;
        explorer = new Explorer(size, elections);
        return explorer.see();
    }

    /** Makes an action happen in the run that was begun last: see {@link Explorer#act}. */
    @JSExport
    public static String act(String action) {
        return current().act(action);
    }

    /** Makes actions happen in the run that was begun last: see {@link Explorer#repeat}. */
    @JSExport
    public static void repeat(String actions) {
        current().repeat(actions);
    }

    private static Explorer current() {
        if (explorer == null) {
            throw new IllegalStateException("no run has begun");
        }
        return explorer;
    }

    /** A short run that breaks the same guarantee: see {@link Explorer#shorten}. */
    @JSExport
    public static String shorten(int size, String actions) {
        return Explorer.shorten(size, elections, actions);
    }

    /** The run as a script: see {@link Explorer#script}. */
    @JSExport
    public static String script(int size, String actions) {
        return Explorer.script(size, elections, actions);
    }

    /** The run of a script: see {@link Explorer#play}. */
    @JSExport
    public static String play(String text) {
        return Explorer.play(text);
    }

    /** All rules: see {@link Explorer#rules}. */
    @JSExport
    public static String rules() {
        return Explorer.rules();
    }

    /** Every program needs one. This one only waits to be called. */
    public static void main(String[] args) {}
}
