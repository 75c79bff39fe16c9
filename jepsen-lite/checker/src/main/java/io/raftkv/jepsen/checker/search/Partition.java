package io.raftkv.jepsen.checker.search;

import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.Action;
import io.raftkv.jepsen.model.Model;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * The operations on one object, arranged for the search. Failed operations are left out, and so are reads without an
 * answer.
 *
 * <p>Completed operations are numbered in the order of their completions. While an operation is in progress, it
 * occupies a slot, which is a bit that other operations use before and after it. Unknown operations are in groups of
 * equal actions, each in the order of invocation.
 *
 * @param <S> a state
 */
public final class Partition<S> {
    public final Model<S> model;

    /** Completed operations, in the order of completion. */
    public final List<Operation> completed = new ArrayList<>();

    public final List<Action<S>> actions = new ArrayList<>();

    /** The slot of each completed operation. */
    public final int[] slots;

    /**
     * For each completion, the operations in progress just before it, in the order of completion. The first is the
     * completing one.
     */
    public final int[][] underWay;

    /** For each completion, the reads among the operations in progress. */
    public final int[][] readsUnderWay;

    public final int slotCount;

    /** Unknown operations, one group after the other. */
    public final List<Operation> unknown = new ArrayList<>();

    public final List<Action<S>> unknownActions = new ArrayList<>();

    /** The start of each group of equal unknown operations. The last entry is the end of the last group. */
    public final int[] groups;

    public Partition(Model<S> model, List<Operation> operations) throws UnsuitableEventException {
        this.model = model;
        var byAction = new LinkedHashMap<Action<S>, List<Operation>>();
        var effective = new ArrayList<Operation>();
        for (Operation operation : operations) {
            if (operation.outcome() == EventType.OK) {
                effective.add(operation);
            } else if (operation.outcome() == EventType.INFO) {
                Action<S> action = model.action(operation);
                if (!action.isReadOnly()) {
                    byAction.computeIfAbsent(action, key -> new ArrayList<>()).add(operation);
                }
            }
        }
        effective.sort(Comparator.comparingLong(Operation::completedAt));
        for (Operation operation : effective) {
            completed.add(operation);
            actions.add(model.action(operation));
        }
        groups = new int[byAction.size() + 1];
        int group = 0;
        for (var entry : byAction.entrySet()) {
            groups[group++] = unknown.size();
            for (Operation operation : entry.getValue()) {
                unknown.add(operation);
                unknownActions.add(entry.getKey());
            }
        }
        groups[group] = unknown.size();
        slots = new int[completed.size()];
        underWay = new int[completed.size()][];
        readsUnderWay = new int[completed.size()][];
        slotCount = layOut();
    }

    /** Assigns the slots in the order of the history, and returns how many are needed. */
    private int layOut() {
        Integer[] byInvocation = new Integer[completed.size()];
        Arrays.setAll(byInvocation, i -> i);
        Arrays.sort(byInvocation, Comparator.comparingLong(i -> completed.get(i).invokedAt()));
        int[] present = new int[16];
        int count = 0;
        var free = new BitSet();
        int used = 0;
        int next = 0;
        for (int ending = 0; ending < completed.size(); ending++) {
            long at = completed.get(ending).completedAt();
            while (next < byInvocation.length
                    && completed.get(byInvocation[next]).invokedAt() < at) {
                int begun = byInvocation[next++];
                int slot = free.nextSetBit(0);
                if (slot < 0) {
                    slot = used++;
                } else {
                    free.clear(slot);
                }
                slots[begun] = slot;
                if (count == present.length) {
                    present = Arrays.copyOf(present, 2 * count);
                }
                int place = count++;
                while (place > 0 && present[place - 1] > begun) {
                    present[place] = present[place - 1];
                    place--;
                }
                present[place] = begun;
            }
            underWay[ending] = Arrays.copyOf(present, count);
            readsUnderWay[ending] = Arrays.stream(present, 0, count)
                    .filter(operation -> actions.get(operation).isReadOnly())
                    .toArray();
            free.set(slots[ending]);
            System.arraycopy(present, 1, present, 0, --count);
        }
        return used;
    }
}
