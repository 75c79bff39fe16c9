/** The whole run as a diagram of messages, in a dialog. A click on a row jumps to its step. */
class RunDiagram {
    /** Of a longer run, only so many steps around the current one are drawn. */
    static MOST_STEPS = 1000;

    constructor(dialog, play, player) {
        this.dialog = dialog;
        this.play = play;
        this.player = player;
        this.diagram = new Diagram(dialog.querySelector("div"), ({at}) => {
            dialog.close();
            play.goTo(at);
        });
    }

    open() {
        const {actions, at, views} = this.play;
        this.player.stop();
        const first = Math.max(1, Math.min(at - RunDiagram.MOST_STEPS / 2, actions.length - RunDiagram.MOST_STEPS + 1));
        const last = Math.min(actions.length, first + RunDiagram.MOST_STEPS - 1);
        const ids = new Set(views.slice(first - 1, last + 1).flatMap(view => view.servers.map(server => server.id)));
        const steps = this.events(first, last);
        fill(this.dialog.querySelector("p"), actions.length === 0 ? "Nothing has happened yet."
            : `Steps ${first} to ${last} of ${actions.length}. Time goes down. Click a row to go to its step.`);
        this.dialog.showModal();
        this.diagram.show({processes: [...ids].sort((a, b) => a - b).map(nameOf), steps}, steps.length, steps.length);
        this.dialog.querySelector(".current")?.scrollIntoView({block: "center"});
    }

    /** A row for each step, and one more if the step brings news. */
    events(first, last) {
        const {views, recording} = this.play;
        const events = [];
        const rowOfSending = new Map();
        for (let at = first; at <= last; at++) {
            const [before, view] = [views[at - 1], views[at]];
            const time = !recording ? (view.now - views[0].now) * 1e6 : recording.hasOneClock ? view.now * 1e6 : NaN;
            events.push({...this.event(at, rowOfSending, events.length), at, time, ended: time, isCurrent: at === this.play.at});
            view.messages.filter(({number}) => !rowOfSending.has(number)).forEach(({number}) => rowOfSending.set(number, events.length - 1));
            const news = view.isNewRun ? "" : newsOf(before, view);
            if (news !== "" && view.title !== "") {
                events.push({kind: "Happened", process: view.steps[0] && nameOf(view.steps[0].server), text: this.fitted(news), at, time});
            }
        }
        return events;
    }

    event(at, rowOfSending, row) {
        const {actions, views} = this.play;
        const [action, before, view] = [actions[at - 1], views[at - 1], views[at]];
        const sent = /^[dlc]\d/.test(action) ? before.messages.find(({number}) => number === Number(action.slice(1))) : undefined;
        const message = sent ?? view.lost ?? view.steps[0]?.message;
        if (message && message.from !== message.to) {
            return {
                kind: "Message", from: nameOf(message.from), to: nameOf(message.to), text: `${shortName(message)}, term ${message.term}`,
                isLost: action.startsWith("l") || view.lost !== undefined, sentAfter: rowOfSending.get(message.number) ?? row - 1,
            };
        }
        const server = view.steps[0]?.server ?? /^[xswf](\d+)$/.exec(action)?.[1];
        return {
            kind: "Happened",
            process: server && nameOf(Number(server)),
            text: this.fitted(this.play.titleOf(at)),
            isRunning: {s: true, x: false}[action[0]],
        };
    }

    fitted(text) {
        return shortText(text.replace(/\s+/g, " "), Math.floor(Math.min(innerWidth, 1000) / 10));
    }
}
