/** The messages on their way, and a note that tells what is in one of them. */
class Messages {
    /** For a crowded picture: more distances from a curve, in half widths and heights of a label, the nearest first. */
    static FURTHER = Array.from({length: 121}, (_, i) => [i % 11 - 5, Math.floor(i / 11) - 5])
        .sort((a, b) => Math.hypot(...a) - Math.hypot(...b));

    constructor(root, ring, play) {
        this.root = root;
        this.ring = ring;
        this.play = play;
        this.cables = document.createElementNS("http://www.w3.org/2000/svg", "svg");
        this.cables.setAttribute("aria-hidden", "true");
        this.tokens = new Map();
        this.letter = el("div", {class: "letter", hidden: true});
        root.append(this.cables, this.letter);
        this.letter.addEventListener("pointerenter", () => clearTimeout(this.closing));
        this.letter.addEventListener("pointerleave", () => this.closeLetterSoon());
        this.letter.addEventListener("focusout", () => this.closeLetterSoon());
        document.addEventListener("pointerdown", event => {
            if (!this.letter.contains(event.target) && !event.target.closest?.(".token")) {
                this.letter.hidden = true;
            }
        });
        document.addEventListener("keydown", event => {
            if (event.key === "Escape") {
                this.letter.hidden = true;
            }
        });
    }

    /** Moves the focus to the message that arrives next by itself, to any other, or to the timer that runs out next. */
    focus() {
        const next = this.root.querySelector(".token.upcoming") ?? this.tokens.values().next().value
            ?? this.root.querySelector(".upcoming");
        next?.focus();
    }

    /** Shows those of a moment. New ones leave their senders, if {@code duration} milliseconds are given for that. */
    show(view, duration) {
        this.letter.hidden = true;
        this.cables.setAttribute("viewBox", `0 0 ${this.ring.width} ${this.ring.height}`);
        const paths = view.cuts.map(([a, b]) => {
            const from = this.ring.centreOf(a);
            const to = this.ring.centreOf(b);
            return `<path class="cut" d="M${from.x},${from.y} L${to.x},${to.y}"/>`;
        });
        // In another run, the same number can belong to another message.
        const shown = new Map(view.messages.map(message => [message.number, JSON.stringify(message)]));
        const hadFocus = [...this.tokens.values()].includes(document.activeElement);
        for (const [number, token] of this.tokens) {
            if (shown.get(number) !== token.content) {
                token.remove();
                this.tokens.delete(number);
            }
        }
        const isNew = new Set();
        for (const message of view.messages) {
            if (!this.tokens.has(message.number)) {
                const token = Object.assign(this.newToken(message), {content: shown.get(message.number)});
                this.tokens.set(message.number, token);
                this.root.append(token);
                isNew.add(message.number);
            }
        }
        // All sizes are read before anything moves, so that the browser computes the layout once.
        const sizes = new Map([...this.tokens].map(([number, token]) =>
            [number, {width: token.offsetWidth + 4, height: token.offsetHeight + 4}]));
        const links = new Map();
        const taken = view.servers.map(server => ({...this.ring.centreOf(server.id), width: this.ring.cardWidth}));
        for (const message of view.messages) {
            const link = `${message.from}-${message.to}`;
            if (!links.has(link)) {
                const curve = this.ring.curve(message.from, message.to);
                links.set(link, curve);
                paths.push(`<g class="${termClass(message.term)}" data-link="${link}">
                    <path class="way" d="${curve.path}"/><path class="head" d="${curve.head}"/></g>`);
            }
            const place = Messages.freePlace(links.get(link), sizes.get(message.number), taken, this.ring);
            taken.push(place);
            const token = this.tokens.get(message.number);
            token.style.left = `${place.x}px`;
            token.style.top = `${place.y}px`;
            if (isNew.has(message.number) && duration > 0) {
                this.appear(token, place, this.ring.centreOf(message.from), duration);
            }
        }
        this.cables.innerHTML = paths.join("");
        this.hasLostFocus = hadFocus && document.activeElement === document.body;
    }

    /** The place on a curve that is nearest to the sender and overlaps least with what is there already. If need be, it is beside the curve. */
    static freePlace(curve, {width, height}, taken, room) {
        const overlap = place => taken.reduce((sum, other) => sum
            + Math.max(0, (width + other.width) / 2 - Math.abs(place.x - other.x))
            * Math.max(0, (height + other.height) / 2 - Math.abs(place.y - other.y)), 0);
        let best = null;
        let least = Infinity;
        for (const [right, down] of [[0, 0], [0, 1], [0, -1], [1, 0], [-1, 0], [0, 2], [0, -2], ...Messages.FURTHER]) {
            for (let t = 0.05; t < 1 && least > 0; t += 0.06) {
                const {x, y} = curve.at(curve.begin + (curve.end - curve.begin) * t);
                const place = {x: x + right * width / 2, y: y + down * height};
                const isInside = place.x >= width / 2 && place.x <= room.width - width / 2 && place.y >= height / 2 && place.y <= room.height - height / 2;
                const area = overlap(place) + (isInside ? 0 : width * height);
                if (area < least) {
                    best = place;
                    least = area;
                }
            }
        }
        return {...best, width, height};
    }

    appear(token, place, sender, duration) {
        token.animate([
            {translate: `calc(-50% + ${sender.x - place.x}px) calc(-50% + ${sender.y - place.y}px)`, opacity: 0, scale: 0.5},
            {translate: "-50% -50%", opacity: 1, scale: 1},
        ], {duration, delay: duration * 0.6, fill: "backwards", easing: "cubic-bezier(.2,.8,.3,1)"});
    }

    newToken(message) {
        const number = message.number;
        let isTouch = false;
        const token = el("button", {
            type: "button",
            class: `token ${termClass(message.term)} ${message.yes === undefined ? "request" : "response"}`,
            data: {to: message.to, key: `message${number}`},
            "aria-description": Object.entries(message.fields).map(([name, value]) => `${name} ${value}`).join(", "),
            "aria-label": spokenName(message),
            "aria-keyshortcuts": "Enter Delete C",
            onpointerdown: event => { isTouch = event.pointerType === "touch"; },
            onclick: () => {
                if ((isTouch && this.letter.hidden) || !this.play.act(`d${number}`)) {
                    this.openLetter(message);
                }
                isTouch = false;
            },
            onpointerenter: event => {
                if (event.pointerType === "mouse") {
                    clearTimeout(this.opening);
                    this.opening = setTimeout(() => token.isConnected && this.openLetter(message), 250);
                }
            },
            onpointerleave: () => this.closeLetterSoon(),
            onfocus: event => event.target.matches(":focus-visible") && this.openLetter(message),
            onblur: () => this.closeLetterSoon(),
            onkeydown: event => {
                const letter = {Delete: "l", Backspace: "l", c: "c"}[event.key];
                if (letter && !event.ctrlKey && !event.metaKey) {
                    event.preventDefault();
                    event.stopPropagation();
                    this.play.act(letter + number);
                }
            },
        }, shortName(message));
        return token;
    }

    /** What is in a message, and what else one can do with it. */
    openLetter(message) {
        clearTimeout(this.closing);
        this.cables.querySelectorAll("g").forEach(link =>
            link.classList.toggle("aside", link.dataset.link !== `${message.from}-${message.to}`));
        const act = letter => () => this.play.act(letter + message.number);
        const token = this.tokens.get(message.number);
        if (token.nextElementSibling !== this.letter) {
            token.after(this.letter); // a screen reader reads it there
        }
        fill(this.letter,
            el("strong", {}, fullName(message), el("small", {}, `${nameOf(message.from)} → ${nameOf(message.to)}`)),
            el("dl", {},
                Object.entries({term: message.term, ...message.fields}).map(([name, value]) =>
                    [el("dt", {}, name), el("dd", {}, String(value))]),
                message.entries?.length > 0 && [
                    el("dt", {}, "entries"),
                    el("dd", {}, message.entries.map(entry =>
                        el("span", {class: `chip ${termClass(entry.term)}`}, `${entry.index} ${entryText(entry)}`))),
                ]),
            !this.play.recording && el("div", {class: "buttons"},
                // Tab leads to the next message, because keys do the same.
                el("button", {type: "button", tabindex: "-1", onclick: act("d")}, "Arrives"),
                el("button", {type: "button", tabindex: "-1", onclick: act("l")}, "Lost"),
                el("button", {type: "button", tabindex: "-1", onclick: act("c")}, "Copy arrives")));
        this.letter.hidden = false;
        const above = token.offsetTop > this.ring.height / 2;
        placeInWindow(this.letter, token.offsetLeft - this.letter.offsetWidth / 2,
            above ? token.offsetTop - this.letter.offsetHeight - 16 : token.offsetTop + 16);
    }

    closeLetterSoon() {
        clearTimeout(this.opening);
        clearTimeout(this.closing);
        this.closing = setTimeout(() => {
            if (this.letter.contains(document.activeElement)) {
                return;
            }
            this.letter.hidden = true;
            this.cables.querySelectorAll("g").forEach(link => link.classList.remove("aside"));
        }, 180);
    }

    /** Shows how a message arrives. */
    fly(number, duration) {
        const token = this.tokens.get(number);
        if (!token) {
            return;
        }
        const target = this.ring.centreOf(Number(token.dataset.to));
        const ghost = token.cloneNode(true);
        ["data-key", "data-to", "aria-label"].forEach(name => ghost.removeAttribute(name));
        ghost.setAttribute("aria-hidden", "true");
        ghost.inert = true;
        this.root.append(ghost);
        ghost.animate([
            {translate: "-50% -50%", opacity: 1},
            {translate: `calc(-50% + ${target.x - token.offsetLeft}px) calc(-50% + ${target.y - token.offsetTop}px)`, opacity: 0.2, scale: 0.7},
        ], {duration, easing: "ease-in"}).finished.finally(() => ghost.remove());
    }
}
