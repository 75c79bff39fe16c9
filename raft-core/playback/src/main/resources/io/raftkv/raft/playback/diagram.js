/**
 * Draws a scene as a space-time diagram: a line for each process, and time going down. Each event has a row of its own, so
 * the distance of two rows says nothing about the time between them; the figures on the left do. The explorer, the lessons and the
 * reports of jepsen-lite all draw with it.
 *
 * A scene has {@code processes} and {@code steps}. These kinds of steps are drawn:
 * Message {from, to, text, sent, ended, isLost, isInternal, sentAfter}, where {@code sentAfter} may give the row after which it left;
 * Happened {process, text, time, isRunning}, where {@code isRunning} is given only if it changes; and Partitioned {side, time}.
 */
class Diagram {
    static ROW = 30;
    static TOP = 16;
    static MARGIN = 66;

    /** If there is {@code onPick}, it gets the event of a row that is clicked. */
    constructor(root, onPick = null) {
        this.root = root;
        this.onPick = onPick;
        root.classList.add("space-time");
    }

    /** Shows the first {@code count} steps of a scene, of which the reader has seen {@code known}. */
    show(scene, count, known) {
        const width = Math.max(300, this.root.clientWidth - parseFloat(getComputedStyle(this.root).paddingLeft) * 2);
        this.width = width;
        this.columns = new Map(scene.processes.map((name, i) =>
            [name, Diagram.MARGIN + (i + 0.5) * (width - Diagram.MARGIN) / scene.processes.length]));
        const events = scene.steps.filter(Diagram.isEvent);
        this.rows = events.map((event, i) => ({event, y: Diagram.TOP + (i + 0.5) * Diagram.ROW}));
        this.together = Map.groupBy(events, event => event.sentAfter);
        const shown = scene.steps.slice(0, count).filter(Diagram.isEvent).length;
        const seen = scene.steps.slice(0, known).filter(Diagram.isEvent).length;
        this.latest = events.slice(seen, shown);
        const now = shown === 0 ? 0 : this.rows[shown - 1].y;
        const height = now + Diagram.ROW;
        const drawing = svg("svg", {viewBox: `0 0 ${width} ${height}`, height, "aria-hidden": "true"},
            this.partitions(shown, height),
            scene.processes.map(name => this.lineOfLife(name, shown, height)),
            this.rows.slice(shown).map(row => this.onItsWay(row, now)),
            this.rows.slice(0, shown).map((row, i) => this.event(row, i >= seen)));
        drawing.append(...drawing.querySelectorAll(".label")); // above all lines
        drawing.append(...this.onPick ? this.rows.slice(0, shown).map(row => this.target(row)) : []);
        fill(this.root,
            el("div", {class: "processes", "aria-hidden": "true"}, [...this.columns].map(([name, x]) =>
                el("span", {style: {left: `${x}px`}}, name))),
            drawing,
            el("ol", {class: "unseen"}, this.rows.slice(0, shown).map(({event}) => el("li", {}, Diagram.words(event)))));
        this.root.scrollTop = this.root.scrollHeight;
    }

    /** Dotted while the process does not run. */
    lineOfLife(name, shown, height) {
        const x = this.columns.get(name);
        const changes = this.rows.slice(0, shown).filter(({event}) => event.process === name && event.isRunning !== undefined);
        return [{y: 0, event: {isRunning: !changes[0]?.event.isRunning}}, ...changes].map(({y, event}, i) =>
            svg("line", {class: `line-of-life${event.isRunning ? "" : " down"}`, x1: x, x2: x, y1: y, y2: changes[i]?.y ?? height}));
    }

    target({event, y}) {
        const area = svg("rect", {class: `target${event.isCurrent ? " current" : ""}`, y: y - Diagram.ROW + 10, width: this.width, height: Diagram.ROW});
        area.addEventListener("click", () => this.onPick(event));
        return area;
    }

    static isEvent(step) {
        return ["Message", "Happened", "Partitioned"].includes(step.kind);
    }

    static timeOf(event) {
        return event.kind === "Message" ? event.ended : event.time;
    }

    /** An event as a sentence, for those who cannot see the picture. */
    static words(event) {
        if (event.kind === "Message") {
            return `${event.from} to ${event.to}: ${event.text}${event.isLost ? ", lost" : ""}`;
        } else if (event.kind === "Partitioned") {
            return event.side.length > 0 ? `${event.side.join(" and ")} cut off from the others` : "the partition ends";
        }
        return `${event.process ?? ""} ${event.text}`.trim();
    }

    /** A message leaves right after the last event before it. Messages that leave together begin one below the other. */
    heightOfSending(message) {
        if (message.sentAfter !== undefined) {
            return (this.rows[message.sentAfter]?.y ?? 0) + 4 + 5 * Math.min(4, this.together.get(message.sentAfter).indexOf(message));
        }
        const before = this.rows.findLast(({event}) => Diagram.timeOf(event) <= message.sent && event !== message);
        const together = this.rows.map(({event}) => event)
            .filter(event => event.kind === "Message" && event.from === message.from && event.sent === message.sent);
        return (before?.y ?? 0) + 4 + 5 * together.indexOf(message);
    }

    event({event, y}, isLatest) {
        const time = svg("text", {class: "time", x: Diagram.MARGIN - 10, y: y + 4, "text-anchor": "end"}, this.clock(Diagram.timeOf(event)));
        if (event.kind === "Message") {
            return [time, this.message(event, y, isLatest)];
        }
        const names = event.kind === "Happened" ? [event.process] : event.side;
        const text = event.kind === "Happened" ? event.text : event.side.length > 0 ? "cut off" : "the partition ends";
        const places = names.flatMap(name => this.columns.get(name) ?? []);
        const kind = `${isLatest ? "latest" : ""} ${event.kind === "Partitioned" ? "partition" : ""}`;
        return [time, svg("g", {class: "event"},
            places.map(place => svg("circle", {cx: place, cy: y, r: 4})),
            this.beside(places[0], y, text, kind))];
    }

    /** A text to the right of a point, or to the left, or above if there is no room on either side. */
    beside(x, y, text, kind) {
        const half = Diagram.lengthOf(text) / 2 + 12;
        if (x === undefined) {
            return this.text(text, (Diagram.MARGIN + this.width) / 2, y + 4, kind);
        } else if (x + 2 * half <= this.width) {
            return this.text(text, x + half, y + 4, kind);
        }
        return x - 2 * half >= Diagram.MARGIN ? this.text(text, x - half, y + 4, kind) : this.text(text, x, y - 8, kind);
    }

    message(message, y, isLatest) {
        const from = this.columns.get(message.from);
        const to = this.columns.get(message.to);
        const begin = this.heightOfSending(message);
        const kind = [message.isInternal && "internal", message.isLost && "lost", isLatest && "latest"].filter(name => name).join(" ");
        if (message.isLost) {
            const end = to - 20 * Math.sign(to - from);
            return svg("g", {class: `message ${kind}`},
                svg("line", {x1: from, y1: begin, x2: end, y2: y}),
                svg("path", {d: `M${end - 5} ${y - 5}l10 10m0 -10l-10 10`}),
                this.text(message.text, this.onArrow(from, end, begin, y), y - 10, kind));
        }
        const angle = Math.atan2(y - begin, to - from) * 180 / Math.PI;
        return svg("g", {class: `message ${kind}`},
            svg("line", {x1: from, y1: begin, x2: to, y2: y}),
            svg("polygon", {points: "0,0 -9,-4.5 -9,4.5", transform: `translate(${to} ${y}) rotate(${angle})`}),
            this.text(message.text, this.onArrow(from, to, begin, y), y - 8, kind));
    }

    /** Where an arrow is shortly before it ends: there, its text is in a row of its own. */
    onArrow(from, to, begin, y) {
        return from + (to - from) * Math.max(0.5, (y - 12 - begin) / (y - begin));
    }

    /** The part of a message that has been sent but has not arrived. */
    onItsWay({event, y}, now) {
        if (event.kind !== "Message") {
            return null;
        }
        const begin = this.heightOfSending(event);
        if (begin >= now) {
            return null;
        }
        const from = this.columns.get(event.from);
        const share = (now - begin) / (y - begin);
        return svg("g", {class: `message on-its-way ${event.isInternal ? "internal" : ""}`},
            svg("line", {x1: from, y1: begin, x2: from + (this.columns.get(event.to) - from) * share, y2: now}));
    }

    /** A text with its middle at {@code x}, or as near as the borders of the picture allow. */
    text(text, x, y, kind) {
        const half = Diagram.lengthOf(text) / 2;
        const middle = Math.max(Diagram.MARGIN + half, Math.min(x, this.width - half));
        return svg("g", {class: `label ${kind}`},
            svg("rect", {x: middle - half - 3, y: y - 12, width: 2 * half + 6, height: 16}),
            svg("text", {x: middle, y, "text-anchor": "middle"}, text));
    }

    /** How wide a text is, in bold. */
    static lengthOf(text) {
        Diagram.ruler ??= document.createElement("canvas").getContext("2d");
        Diagram.ruler.font = `600 13px ${getComputedStyle(document.body).fontFamily}`;
        return Diagram.ruler.measureText(text).width;
    }

    /** Bands behind the processes that are cut off. */
    partitions(shown, height) {
        const bands = [];
        this.rows.slice(0, shown).forEach(({event, y}) => {
            if (event.kind === "Partitioned") {
                bands.filter(band => band.end === null).forEach(band => band.end = y);
                event.side.forEach(name => bands.push({x: this.columns.get(name), begin: y, end: null}));
            }
        });
        const width = Math.min(90, (this.width - Diagram.MARGIN) / this.columns.size);
        return bands.map(({x, begin, end}) =>
            svg("rect", {class: "apart", x: x - width / 2, width, y: begin, height: (end ?? height) - begin}));
    }

    clock(nanos) {
        const millis = nanos / 1e6;
        return Number.isNaN(millis) ? "" : millis < 1000 ? `${millis.toFixed(millis < 100 ? 1 : 0)} ms` : `${(millis / 1000).toFixed(3)} s`;
    }
}

/** Like el, for pictures. */
function svg(tag, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
    Object.entries(attributes).filter(([, value]) => value !== null).forEach(([name, value]) => element.setAttribute(name, value));
    element.append(...children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false));
    return element;
}
