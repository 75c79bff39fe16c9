package io.raftkv.raft.scenario.transcript;

import io.raftkv.raft.core.RoleName;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The left part of the transcript: a column for each server, and an arrow for each message. The line of a leader is
 * heavy, and that of a server that is not running is dotted.
 */
final class Lifelines {

    private static final int WIDE_COLUMN = 7;
    private static final int NARROW_COLUMN = 5;

    /** With more servers than this, columns are narrow, to leave space for the text. */
    private static final int SERVERS_IN_WIDE_COLUMNS = 4;

    private static final char DOWN = '·';
    private static final char RUNNING = '│';
    private static final char LEADING = '┃';

    private final SortedMap<Long, Character> lines = new TreeMap<>();

    /** What happens to a message. */
    enum Arrow {
        ARRIVES,
        IS_LOST
    }

    void up(long server, RoleName role) {
        lines.put(server, role == RoleName.LEADER ? LEADING : RUNNING);
    }

    void down(long server) {
        lines.put(server, DOWN);
    }

    /** Sets the servers that have a column. New ones are not running yet. */
    void cast(List<Long> servers) {
        lines.keySet().retainAll(servers);
        servers.forEach(server -> lines.putIfAbsent(server, DOWN));
    }

    boolean isEmpty() {
        return lines.isEmpty();
    }

    int width() {
        return lines.size() * columnWidth();
    }

    private int columnWidth() {
        return lines.size() > SERVERS_IN_WIDE_COLUMNS ? NARROW_COLUMN : WIDE_COLUMN;
    }

    String names() {
        var text = blank();
        lines.keySet().forEach(server -> {
            String name = "S" + server;
            text.replace(column(server), column(server) + name.length(), name);
        });
        return text.toString();
    }

    String plain() {
        return drawn().toString();
    }

    /** Marks an event on one server. */
    String at(long server) {
        return with(server, '●');
    }

    /** Marks the end of a server. */
    String end(long server) {
        return with(server, '✗');
    }

    /** Marks omitted events. */
    String gap() {
        var text = blank();
        lines.keySet().forEach(server -> text.setCharAt(column(server), '⋮'));
        return text.toString();
    }

    String arrow(long from, long to, Arrow arrow) {
        var text = drawn();
        int start = column(from);
        int end = column(to);
        int step = start < end ? 1 : -1;
        text.setCharAt(start, start < end ? '├' : '┤');
        for (int at = start + step; at != end; at += step) {
            text.setCharAt(at, text.charAt(at) == ' ' ? '─' : '┼');
        }
        if (arrow == Arrow.ARRIVES) {
            text.setCharAt(end - step, start < end ? '►' : '◄');
        } else {
            text.setCharAt(end - 3 * step, '✗');
            text.setCharAt(end - step, ' ');
            text.setCharAt(end - 2 * step, ' ');
        }
        return text.toString();
    }

    private String with(long server, char sign) {
        var text = drawn();
        text.setCharAt(column(server), sign);
        return text.toString();
    }

    private StringBuilder drawn() {
        var text = blank();
        lines.forEach((server, line) -> text.setCharAt(column(server), line));
        return text;
    }

    private StringBuilder blank() {
        return new StringBuilder(" ".repeat(width()));
    }

    private int column(long server) {
        if (!lines.containsKey(server)) {
            throw new IllegalArgumentException("S" + server + " is not on the stage");
        }
        return lines.headMap(server).size() * columnWidth();
    }
}
