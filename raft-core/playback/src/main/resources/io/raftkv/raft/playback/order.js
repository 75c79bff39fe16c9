/**
 * Puts the lines of one run into an order in which they can have happened. Order.java in jepsen-lite follows the same rules.
 * A turn is a line about a server, with the comments that follow it: {@code {server, now, term, received, sent, lines}}.
 * Equal messages have equal texts.
 */
class Order {
    /** Merges the turns of files by their times. Each file keeps its order, even if its clock jumps back. */
    static byTime(files) {
        return Order.merged(files, heads => heads.reduce((a, b) => b.now < a.now ? b : a));
    }

    /** Whether a message arrives before it is sent. A trace may begin after the first copy of a repeated message was sent. */
    static isImpossible(turns) {
        const unsent = new Set(turns.flatMap(turn => turn.sent));
        return turns.some(turn => {
            turn.sent.forEach(message => unsent.delete(message));
            return unsent.has(turn.received) && !turn.mayBeRepeated;
        });
    }

    /** Each server keeps its order, and a message is sent before it arrives. Otherwise lower terms come first, then arrivals. */
    static byMessages(turns) {
        const messages = new Map(turns.flatMap(turn => turn.sent).map(message => [message, {all: 0, sent: 0, received: 0}]));
        turns.forEach(turn => turn.sent.forEach(message => messages.get(message).all++));
        const waiting = turn => {
            const {all, sent, received} = messages.get(turn.received) ?? {all: 0, sent: 0};
            // If every copy sent so far has arrived, this is a later one, or else the network has duplicated it.
            return sent > received || sent === all ? 0 : sent > 0 ? 1 : 2;
        };
        const compare = (a, b) => waiting(a) - waiting(b) || a.term - b.term || (a.received === "") - (b.received === "");
        const servers = [...new Set(turns.map(turn => turn.server))];
        return Order.merged(servers.map(server => turns.filter(turn => turn.server === server)), heads => {
            const next = heads.reduce((a, b) => compare(b, a) < 0 ? b : a);
            next.sent.forEach(message => messages.get(message).sent++);
            if (messages.has(next.received)) {
                messages.get(next.received).received++;
            }
            return next;
        });
    }

    static merged(lists, choose) {
        const queues = lists.filter(list => list.length > 0).map(list => [...list].reverse());
        const merged = [];
        while (queues.length > 0) {
            const heads = queues.map(queue => queue.at(-1));
            const chosen = heads.indexOf(choose(heads));
            merged.push(queues[chosen].pop());
            if (queues[chosen].length === 0) {
                queues.splice(chosen, 1);
            }
        }
        return merged;
    }
}
