package io.raftkv.raft.world;

import java.util.List;
import java.util.random.RandomGenerator;

/** Chooses what happens next in a {@link Run}, with every kind of fault and request. */
public final class RandomActions {

    private RandomActions() {}

    /** An action for a run that began with {@code size} servers. It may be impossible now. */
    public static Action choose(Run run, int size, RandomGenerator random) {
        List<World.Sent> messages = run.world().messages();
        long server = random.nextLong(1, size + 1);
        long other = random.nextLong(1, size + 1);
        int choice = random.nextInt(100);
        if (choice < 72 && !messages.isEmpty()) {
            // Mostly in order, because most runs in which nothing works break nothing.
            int position = random.nextInt(3) == 0 ? random.nextInt(messages.size()) : 0;
            long number = messages.get(position).number();
            return choice < 3
                    ? new Action.Lose(number)
                    : choice < 6 ? new Action.Duplicate(number) : new Action.Deliver(number);
        }
        return switch (choice % 24) {
            case 0, 1, 2, 3 -> new Action.Timeout(server);
            case 4, 5, 6 -> run.next().orElse(new Action.Restart(server));
            case 7, 8, 9, 10 -> new Action.Propose(leaderOr(server, run));
            case 11 -> new Action.Crash(server);
            case 12, 13 -> new Action.Restart(server);
            case 14 -> new Action.Cut(server, other);
            case 15, 16 -> new Action.Connect(server, other);
            case 17 -> new Action.SlowDisk(server);
            case 18 -> new Action.Force(server);
            case 19, 20 -> new Action.Read(leaderOr(server, run));
            case 21 -> new Action.Compact(server);
            case 22 -> random.nextBoolean() ? new Action.Add(server, size + 1) : new Action.Remove(server, other);
            default -> new Action.Transfer(server, other);
        };
    }

    private static long leaderOr(long server, Run run) {
        return run.world().servers().stream()
                .filter(candidate -> candidate.isRunning() && candidate.raft().isLeader())
                .mapToLong(ModelServer::id)
                .findAny()
                .orElse(server);
    }
}
