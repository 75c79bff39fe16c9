package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Numbers all messages that any server sends. Equal messages have the same number. */
final class MessageNumbers {

    private final Symmetry symmetry;
    private final Fingerprints fingerprints;
    private final Map<Long, Integer> numbers = new HashMap<>();
    private final List<Message> messages = new ArrayList<>();
    private final List<long[]> hashes = new ArrayList<>();

    MessageNumbers(Symmetry symmetry, Fingerprints fingerprints) {
        this.symmetry = symmetry;
        this.fingerprints = fingerprints;
    }

    int numberOf(Message message) {
        var own = fingerprints.of(message);
        return numbers.computeIfAbsent(own[0], _ -> {
            messages.add(message);
            hashes.add(own);
            return messages.size() - 1;
        });
    }

    Message get(int number) {
        return messages.get(number);
    }

    /** The position of the server that it is for. */
    int receiver(int number) {
        return symmetry.position(messages.get(number).to());
    }

    long[] hashes(int number) {
        return hashes.get(number);
    }
}
