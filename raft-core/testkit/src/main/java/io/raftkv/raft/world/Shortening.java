package io.raftkv.raft.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Shortens a run that breaks a guarantee: leaves out actions as long as the rest still breaks the same guarantee. What is
 * left shows how it happens.
 */
public final class Shortening {

    /** An action and the message that it moves. Without earlier actions, the same message may have another number. */
    private record Move(Action action, Optional<World.Sent> message) {

        /** The action with the number that the message has in this run; nothing if it was not sent there. */
        Optional<Action> in(Run run) {
            return message.isEmpty()
                    ? Optional.of(action)
                    : run.find(message.get()).map(number -> switch (action) {
                        case Action.Deliver _ -> new Action.Deliver(number);
                        case Action.Duplicate _ -> new Action.Duplicate(number);
                        case Action.Lose _ -> new Action.Lose(number);
                        default -> action;
                    });
        }
    }

    /** The moves that were possible, up to the one that broke the guarantee; an empty name if none did. */
    private record Outcome(List<Move> moves, String guarantee) {}

    private final Supplier<Run> newRun;

    private Shortening(Supplier<Run> newRun) {
        this.newRun = newRun;
    }

    /** A short run of {@code size} servers that breaks the same guarantee as this one; the same if it breaks none. */
    public static List<Action> of(int size, List<Action> actions) {
        return of(() -> new Run(size, step -> {}), actions);
    }

    /** The same for the runs of {@code newRun}, which must all begin in the same state. */
    public static List<Action> of(Supplier<Run> newRun, List<Action> actions) {
        return new Shortening(newRun).shorten(actions);
    }

    private List<Action> shorten(List<Action> actions) {
        Outcome best = play(remember(actions));
        if (best.guarantee().isEmpty()) {
            return actions;
        }
        int length = Math.max(1, best.moves().size() / 2);
        boolean isShorter = true;
        while (length > 1 || isShorter) {
            isShorter = false;
            for (int from = best.moves().size() - length; from >= 0; from -= length) {
                var fewer = new ArrayList<>(best.moves());
                fewer.subList(from, Math.min(from + length, fewer.size())).clear();
                Outcome outcome = play(fewer);
                if (outcome.guarantee().equals(best.guarantee())) {
                    best = outcome;
                    isShorter = true;
                    from = Math.min(from, best.moves().size());
                }
            }
            length = Math.max(1, length / 2);
        }
        return best.moves().stream().map(Move::action).toList();
    }

    private List<Move> remember(List<Action> actions) {
        var moves = new ArrayList<Move>();
        var run = newRun.get();
        for (Action action : actions) {
            Optional<World.Sent> message = switch (action) {
                case Action.Deliver(long number) -> run.message(number);
                case Action.Duplicate(long number) -> run.message(number);
                case Action.Lose(long number) -> run.message(number);
                default -> Optional.empty();
            };
            moves.add(new Move(action, message));
            try {
                run.act(action);
            } catch (IllegalStateException e) {
                return moves;
            }
        }
        return moves;
    }

    private Outcome play(List<Move> moves) {
        var possible = new ArrayList<Move>();
        var run = newRun.get();
        for (Move move : moves) {
            Optional<Action> action = move.in(run);
            if (action.isPresent()) {
                try {
                    run.act(action.get());
                    possible.add(new Move(action.get(), move.message()));
                } catch (IllegalArgumentException e) {
                    // It is impossible without an action that was left out.
                } catch (IllegalStateException e) {
                    possible.add(new Move(action.get(), move.message()));
                    return new Outcome(possible, GuaranteeBroken.nameOf(e));
                }
            }
        }
        return new Outcome(possible, "");
    }
}
