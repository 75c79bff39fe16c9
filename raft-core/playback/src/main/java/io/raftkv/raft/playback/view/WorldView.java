package io.raftkv.raft.playback.view;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.world.ModelDisk;
import io.raftkv.raft.world.ModelServer;
import io.raftkv.raft.world.World;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A {@link World} as the page shows it: maps and lists that {@link Json} can write. */
final class WorldView {

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final World world;
    private final Ballots ballots;

    WorldView(World world, Ballots ballots) {
        this.world = world;
        this.ballots = ballots;
    }

    Map<String, Object> toMap() {
        var view = new LinkedHashMap<String, Object>();
        view.put("now", world.now() / NANOS_PER_MILLI);
        view.put("committed", world.committedCount());
        view.put("servers", world.servers().stream().map(this::server).toList());
        view.put(
                "messages",
                Stream.concat(world.messages().stream(), world.transfers().stream())
                        .map(WorldView::sent)
                        .toList());
        view.put("cuts", cuts());
        return view;
    }

    private static Map<String, Object> sent(World.Sent sent) {
        Map<String, Object> view = MessageView.of(sent.message());
        view.put("number", sent.number());
        view.put("sentAt", sent.time() / NANOS_PER_MILLI);
        return view;
    }

    private List<List<Long>> cuts() {
        var cuts = new ArrayList<List<Long>>();
        for (ModelServer server : world.servers()) {
            for (ModelServer other : world.servers()) {
                if (server.id() < other.id() && world.isCut(server.id(), other.id())) {
                    cuts.add(List.of(server.id(), other.id()));
                }
            }
        }
        return cuts;
    }

    private Map<String, Object> server(ModelServer server) {
        var view = new LinkedHashMap<String, Object>();
        view.put("id", server.id());
        view.put("running", server.isRunning());
        putDisk(server, view);
        if (server.isRunning()) {
            putMemory(server, view);
        }
        return view;
    }

    private static void putDisk(ModelServer server, Map<String, Object> view) {
        ModelDisk disk = server.written();
        ModelDisk durable = server.durable();
        // A wrong core may have another term or vote in its memory than it has written.
        long term = server.isRunning() ? server.raft().currentTerm() : disk.currentTerm();
        long votedFor = server.isRunning() ? server.raft().votedFor() : disk.votedFor();
        view.put("term", term);
        view.put("votedFor", votedFor);
        view.put("termForced", term == durable.currentTerm() && votedFor == durable.votedFor());
        view.put("snapshot", disk.startIndex());
        view.put("snapshotTerm", disk.snapshot().lastIncluded().term());
        view.put("log", disk.log().stream().map(entry -> entry(entry, durable)).toList());
        view.put("slow", server.isSlow());
        view.put(
                "waiting",
                server.messagesWhenDurable().stream().map(MessageView::of).toList());
    }

    private static Map<String, Object> entry(LogEntry entry, ModelDisk durable) {
        Map<String, Object> view = MessageView.of(entry);
        view.put("forced", durable.contains(entry.position()) || entry.index() <= durable.startIndex());
        return view;
    }

    private void putMemory(ModelServer server, Map<String, Object> view) {
        Raft raft = server.raft();
        view.put("role", raft.role().name());
        view.put("leader", raft.leader());
        view.put("commitIndex", raft.log().commitIndex());
        view.put("timer", (raft.nextDeadline() - world.now()) / NANOS_PER_MILLI);
        view.put("isHandingOver", raft.isHandingOver());
        view.put("voters", raft.configuration().voters().size());
        view.put("isJoint", raft.configuration().isJoint());
        view.put("isMember", raft.configuration().contains(server.id()));
        view.put(
                "isLearner",
                raft.configuration().learners().contains(server.id())
                        || raft.configuration().joining().contains(server.id()));
        view.put("isVoter", raft.configuration().isVoter(server.id()));
        view.put(
                "state",
                server.appliedCommands().stream().map(MessageView::text).toList());
        if (raft.role() == RoleName.CANDIDATE || raft.role() == RoleName.PRE_CANDIDATE) {
            view.put("votes", ballots.of(server.id()));
        }
        view.put("peers", raft.progress().stream().map(WorldView::peer).toList());
    }

    private static Map<String, Object> peer(PeerProgress progress) {
        var view = new LinkedHashMap<String, Object>();
        view.put("id", progress.server());
        view.put("state", progress.state().name());
        view.put("nextIndex", progress.nextIndex());
        view.put("matchIndex", progress.matchIndex());
        return view;
    }
}
